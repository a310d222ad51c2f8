import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RaftClient } from '@copycat/client'
import { RaftServer, type RaftServerOptions } from '@copycat/raft'
import { recoverBackup } from '@copycat/raft/recovery'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { Book, Ids } from '../integrity/bookings.ts'

class Lottery extends StateMachine {
  readonly state = new Map<string, number>()

  configure(executor: Executor): void {
    executor.register(Book, ({ operation: { id, seats } }) => void this.state.set(id, seats * Math.random()))
    executor.register(Ids, () => [...this.state.keys()])
  }
}

it('the runbook rebuilds a working cluster although every member computes a different state', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-diverged-'))
  onTestFinished(() => removeFolder(folder))
  const members = [1, 2, 3].map((id) => ({ id, host: `host${id}`, port: 1 }))
  const open = async (name: string, options: Partial<RaftServerOptions> = {}) => {
    const shared = {
      members,
      logger: silentLogger,
      transport: new LocalTransport({ network: new LocalNetwork(), logger: silentLogger }),
    }
    const servers = await Promise.all(
      members.map(({ id }) => {
        const storage = new Storage({ directory: join(folder, `${name}-${id}`), maxSegmentSize: 64 * 1024 })
        return RaftServer.open({
          bootstrap: 'all',
          ...shared,
          memberId: id,
          storage,
          stateMachine: new Lottery(),
          checkDeterminism: false,
          ...options,
        })
      }),
    )

    const client = await RaftClient.open(shared)
    const close = async (): Promise<void> => void (await Promise.allSettled([client, ...servers].map((each) => each.close())))
    onTestFinished(close)
    return { client, close, running: () => servers.filter(({ status }) => status.failure === undefined) }
  }

  const old = await open('old')
  await old.client.submit(new Book('before', 1))
  await expect.poll(() => old.running().length, { timeout: 20_000 }).toBe(1)

  const { memberId } = old.running()[0]!
  await old.close()

  const directory = join(folder, `old-${memberId}`)
  const file = join(folder, 'recovered.backup')
  await recoverBackup({
    directory,
    memberId,
    file,
    stateMachine: new Lottery(),
    ignoreHashesBefore: new Date(),
    logger: silentLogger,
  })

  const rebuilt = await open('new', { restore: file })
  await rebuilt.client.submit(new Book('after', 0))

  // A member's backup waits until its state has matched the leader's hash.
  for (const server of rebuilt.running()) await server.cluster.backup(join(folder, 'check.backup'))
  expect(rebuilt.running()).toHaveLength(3)
  expect(await rebuilt.client.submit(new Ids())).toEqual(['before', 'after'])
}, 60_000)
