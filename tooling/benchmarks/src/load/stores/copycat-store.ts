import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TcpTransport } from '@copycat/transport-tcp'
import type { StoreAddress } from '../messages.ts'
import type { Store } from '../store.ts'

/** A `DistributedMap` behind one client with one session and default options. */
export async function openCopycatStore({ host, port, members = [{ host, port }] }: StoreAddress): Promise<Store> {
  const transport = new TcpTransport()
  const clients: CopycatClient[] = []
  const connect = async (): Promise<CopycatClient> => {
    clients.push(await CopycatClient.open({ members, transport }))
    return clients.at(-1)!
  }
  const client = await connect()
  const map = await client.create('/benchmark', DistributedMap<string, string>)
  return {
    put: (key, value) => map.set(key, value),
    get: (key) => map.get(key),
    getSerializable: (key) => map.get(key, serializable),
    openLocker: async () => {
      const lock = await (await connect()).create('/lock', DistributedLock)
      return async () => (await lock.lock()).release()
    },
    close: async () => {
      await Promise.all(clients.map((each) => each.close()))
      await transport.close()
    },
  }
}

const serializable = { consistency: 'SERIALIZABLE' } as const
