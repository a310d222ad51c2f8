import { type Copycat, CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TcpTransport } from '@copycat/transport-tcp'
import type { StoreAddress } from '../messages.ts'
import { secrets } from '../secrets.ts'
import type { Store } from '../store.ts'

/** A `DistributedMap` behind one client with one session, a secret and otherwise default options. */
export async function openCopycatStore({ host, port, members = [{ host, port }] }: StoreAddress): Promise<Store> {
  const transport = new TcpTransport({ secrets })
  const clients: CopycatClient[] = []
  const connect = async (): Promise<CopycatClient> => {
    clients.push(await CopycatClient.open({ members, transport }))
    return clients.at(-1)!
  }

  return {
    ...(await mapOn(await connect())),
    openLocker: async () => {
      const lockClient = await connect()
      const lock = await lockClient.create('/lock', DistributedLock)
      return async () => (await lock.lock()).release()
    },
    close: async () => {
      await Promise.all(clients.map((each) => each.close()))
      await transport.close()
    },
  }
}

/** The calls of the measured map, through a client or a replica. */
export async function mapOn(copycat: Copycat): Promise<Omit<Store, 'close'>> {
  const map = await copycat.create('/benchmark', DistributedMap<string, string>)
  return {
    put: (key, value) => map.set(key, value),
    get: (key) => map.get(key),
    getSerializable: (key) => map.get(key, serializable),
  }
}

const serializable = { consistency: 'SERIALIZABLE' } as const
