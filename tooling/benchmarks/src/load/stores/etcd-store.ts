import { Etcd3 } from 'etcd3'
import type { StoreAddress } from '../messages.ts'
import type { Store } from '../store.ts'
import { type EtcdLock, openEtcdLock } from './etcd-lock.ts'

/** The client's CPU time limits etcd here, so gRPC skips its per-call bookkeeping. `etcd3` retries by itself. */
export const grpcOptions = { 'grpc.enable_channelz': 0, 'grpc.enable_retries': 0 } as const

/** etcd through gRPC, with the client `etcd3`. */
export function openEtcdStore(address: StoreAddress): Store {
  const client = new Etcd3({ hosts: `${address.host}:${address.port}`, grpcOptions })
  const locks: EtcdLock[] = []
  return {
    put: (key, value) => client.put(key).value(value).exec(),
    get: (key) => client.get(key).string(),
    getSerializable: (key) => client.get(key).serializable(true).string(),
    // The lock of `etcd3` itself cannot wait, and takes a new lease each time.
    openLocker: async () => {
      const lock = await openEtcdLock(address, 'lock')
      locks.push(lock)
      return () => lock.cycle()
    },
    close: async () => {
      for (const lock of locks) lock.close()
      client.close()
    },
  }
}
