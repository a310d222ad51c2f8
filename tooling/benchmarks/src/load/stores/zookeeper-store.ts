import zookeeper, { type Client, type Stat } from 'node-zookeeper-client'
import type { StoreAddress } from '../messages.ts'
import type { Store } from '../store.ts'

/** Milliseconds between attempts to connect. The default of one second would count as a part of each failover. */
export const spinDelay = 20

/** ZooKeeper with the client `node-zookeeper-client`. It has no `sync`, so every read may be old. */
export async function openZooKeeperStore({ host, port }: StoreAddress): Promise<Store> {
  const clients: Client[] = []
  const connect = async (): Promise<Client> => {
    const client = zookeeper.createClient(`${host}:${port}`, { spinDelay })
    clients.push(client)
    await new Promise<void>((resolve) => client.once('connected', resolve).connect())
    return client
  }

  const client = await connect()
  await called((done) => client.mkdirp('/lock', done))

  return {
    put: (key, value) =>
      called((done) => client.setData(`/${key}`, Buffer.from(value), done)).catch((error: Error) => {
        if (error.name !== 'NO_NODE') throw error
        return called((done) => client.create(`/${key}`, Buffer.from(value), done))
      }),
    get: () => Promise.reject(new Error('this client of ZooKeeper has no linearizable reads')),
    getSerializable: async (key) => String(await called<Buffer>((done) => client.getData(`/${key}`, done))),
    openLocker: async () => {
      const own = await connect()
      return () => lockAndUnlock(own)
    },
    close: async () => {
      for (const each of clients) each.close()
    },
  }
}

/** ZooKeeper's recipe for locks: each client adds a numbered node, and watches the one before it. */
async function lockAndUnlock(client: Client): Promise<void> {
  const own = await called<string>((done) => client.create('/lock/n-', zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL, done))
  for (;;) {
    const line = await called<string[]>((done) => client.getChildren('/lock', done))
    const before = line.sort().findLast((name) => `/lock/${name}` < own)
    if (before === undefined) break

    await called((done) =>
      client.exists(
        `/lock/${before}`,
        () => done(null),
        // If the node still exists, the watcher above goes on.
        (error, stat: Stat | null | undefined) => stat ?? done(error),
      ),
    )
  }

  await called((done) => client.remove(own, done))
}

function called<Result>(call: (done: (error: unknown, result?: Result) => void) => void): Promise<Result> {
  return new Promise((resolve, reject) => call((error, result) => (error instanceof Error ? reject(error) : resolve(result!))))
}
