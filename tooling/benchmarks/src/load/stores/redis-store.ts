import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { Redis } from 'ioredis'
import type { StoreAddress } from '../messages.ts'
import type { Store } from '../store.ts'

/** Removes a key only if it has this value, so that a client does not release the lock of another one. */
const release = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])"

/** Passes on the result of a write when the write is durable. */
type Durably = <Result>(write: Promise<Result>) => Promise<Result>

/** Redis with the client `ioredis`. */
export function openRedisStore({ kind, host, port, enableAutoPipelining = false }: StoreAddress): Store {
  const clients: Redis[] = []
  const connect = (): { client: Redis; durably: Durably } => {
    const client = new Redis({ host, port, enableAutoPipelining })
    clients.push(client)
    return { client, durably: kind === 'redis' ? (write) => write : withReplica(client) }
  }

  const { client: redis, durably } = connect()
  return {
    put: (key, value) => durably(redis.set(key, value)),
    get: (key) => redis.get(key),
    getSerializable: (key) => redis.get(key),
    openLocker: async () => {
      const { client, durably } = connect()
      const script = String(await client.script('LOAD', release))
      const holder = randomUUID()
      return async () => {
        // Redis has no line of waiting clients, so they ask again.
        while ((await client.set('lock', holder, 'PX', 30_000, 'NX')) === null) await delay(1)
        await durably(Promise.resolve())
        await durably(client.evalsha(script, 1, 'lock', holder))
      }
    },
    close: async () => {
      await Promise.all(clients.map((client) => client.quit()))
    },
  }
}

/** `WAIT` blocks its connection, so all writes of one turn of the event loop share one. */
function withReplica(client: Redis): Durably {
  let copied: Promise<number> | undefined
  return async (write) => {
    copied ??= new Promise((resolve) => process.nextTick(resolve)).then(() => {
      copied = undefined
      return client.wait(1, 0)
    })
    return (await Promise.all([write, copied]))[0]
  }
}
