import { AdminClient, type RaftClient } from '@copycat/client'
import { Command, Query } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'

/** Adds a note for each character, which takes about 100 times as much memory. */
class Note extends Command {
  static readonly operation = 'note'
  readonly text = 'x'.repeat(1_000)
}

class Clear extends Command {
  static readonly operation = 'clear'
  static readonly allowedOverQuota = true
}

class Size extends Query<number> {
  static readonly operation = 'size'
}

/** A state machine of an application, with a plain field. */
class Notes extends StateMachine {
  private readonly state = { notes: [] as string[][] }

  configure(executor: Executor): void {
    executor.register(Note, ({ operation }) => void this.state.notes.push(...Array.from(operation.text, (each) => [each])))
    executor.register(Clear, () => void (this.state.notes = []))
    executor.register(Size, () => this.state.notes.length / 1_000)
  }
}

const budget = 4 * 2 ** 20
const refused = { code: 'COPYCAT_QUOTA', outcome: 'not-applied' }

async function open(maxMemoryBytes: number): Promise<Cluster> {
  const cluster = new Cluster([new MemoryFileSystem()], () => new Notes(), { sessionTimeout: 60_000 })
  onTestFinished(() => cluster.close())
  await cluster.open(1, { maxMemoryBytes })
  return cluster
}

/** @returns the first refusal; undefined: the state has grown far beyond the budget. */
async function fill(client: RaftClient): Promise<unknown> {
  try {
    for (let count = 0; count < 100; count++) await client.submit(new Note())
    return undefined
  } catch (error) {
    return error
  }
}

it('a member that has restarted reports no memory until it has a leader, because it has not applied its log', async () => {
  const cluster = new Cluster(memoryDisks(3), () => new Notes())
  onTestFinished(() => cluster.close())
  await cluster.openAll()
  const client = await cluster.client()
  await client.submit(new Note())
  await cluster.closeServers()

  const first = cluster.open(1)
  await cluster.time.sleep(3_000)
  await using admin = new AdminClient({ members: cluster.members, transport: cluster.transport(), context: cluster.time.context })
  const [alone] = await admin.reports()
  expect(alone!.report).toMatchObject({ memberId: 1, term: 1 })
  expect(alone!.report!.memory).toBeUndefined()

  const [server] = await Promise.all([first, cluster.open(2), cluster.open(3)])
  await cluster.time.waitFor(() => expect(server.status.memory!.usedBytes).toBeGreaterThan(10_000), 20_000)
})

describe('a state that fills the memory', { timeout: 60_000 }, () => {
  it(
    'stops growing at the quota of the smallest member, can be read and deleted, and grows again',
    { tags: 'heavy' },
    async () => {
      const cluster = await open(100 * budget)
      await cluster.join(2, 1, { maxMemoryBytes: budget, type: 'learner' })

      const client = await cluster.client()
      expect(await fill(client)).toMatchObject({
        ...refused,
        message: expect.stringContaining('member 2 has no memory'),
      })
      expect(await client.submit(new Size())).toBeGreaterThan(30)
      for (const server of cluster.servers.values()) {
        await cluster.time.waitFor(() => expect(server.health.canWrite).toBe(false), 20_000)
        expect(server.status.memory).toMatchObject({ quotaBytes: budget, smallestMember: 2 })
      }

      await client.submit(new Clear())
      const writable = { canWrite: true, problems: [{ code: 'COPYCAT_UNSAFE_BOOTSTRAP' }] }
      await cluster.time.waitFor(() => expect(cluster.server(1).health).toMatchObject(writable), 20_000)

      await client.submit(new Note())
    },
  )

  it('stays near the quota when many clients write at the same moment, and nobody is refused too early', async () => {
    const cluster = await open(budget)
    const clients = await Promise.all(Array.from({ length: 80 }, () => cluster.client()))

    const answers = await Promise.allSettled(clients.map((client) => client.submit(new Note())))
    for (const answer of answers) if (answer.status === 'rejected') expect(answer.reason).toMatchObject(refused)

    const leader = await cluster.leader()
    await cluster.time.waitFor(() => expect(leader.status.memory!.usedBytes).toBeGreaterThanOrEqual(0.95 * budget), 20_000)
    expect(leader.status.memory!.usedBytes).toBeLessThan(budget)
  })

  it('is still refused right after a restart', async () => {
    const cluster = await open(budget)
    const client = await cluster.client()
    await fill(client)
    await cluster.server(1).close()

    const answer = expect(client.submit(new Note())).rejects.toMatchObject(refused)
    await cluster.open(1, { maxMemoryBytes: budget })
    await answer
  })

  it('is announced by health, with the entries that still fit', { tags: 'heavy' }, async () => {
    const cluster = await open(budget)
    const client = await cluster.client()
    const leader = await cluster.leader()

    while (leader.health.problems.length === 0) await client.submit(new Note())

    expect(leader.health.canWrite).toBe(true)
    expect(leader.health.problems[0]!.message).toMatch(/^member 1 has memory for [\d,]+0 more entries of 100 bytes/)
  })
})
