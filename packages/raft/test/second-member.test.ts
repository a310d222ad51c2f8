import { RaftServer } from '@copycat/raft'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { afterEach, describe, expect, it } from 'vitest'
import { Cluster } from './cluster.ts'
import { Add, Counter, Get } from './counter.ts'

let cluster: Cluster

afterEach(() => cluster.close())

/** A single voter, and a second member that has joined it. */
async function voterAndLearner(): Promise<[RaftServer, RaftServer]> {
  cluster = new Cluster([new MemoryFileSystem()])
  return [await cluster.open(1), await cluster.join(2, 1)]
}

function typesAt(id: number): string {
  const { members } = cluster.servers.get(id)!.cluster
  return members
    .map((member) => `${member.id} ${member.type}`)
    .sort()
    .join(', ')
}

describe('a member that joins a single voter', () => {
  it('stays a learner, which is ready and serves clients', async () => {
    const [, second] = await voterAndLearner()
    const client = await cluster.client({ strategy: () => [second.address] })
    expect(await client.submit(new Add(1))).toBe(1)
    await cluster.time.sleep(60_000)
    expect(await client.submit(new Get())).toBe(1)
    expect(second.health).toMatchObject({ isReady: true, canWrite: true })
    expect(typesAt(1)).toBe('1 voter, 2 learner')
  })

  it('stays a learner with a member list too', async () => {
    cluster = new Cluster([new MemoryFileSystem()])
    await cluster.open(1)
    await cluster.join(2, 1, { join: false })
    expect(typesAt(2)).toBe('1 voter, 2 learner')
  })

  it('can be switched off, and the voter still writes and restarts (M19)', async () => {
    const [first, second] = await voterAndLearner()
    const client = await cluster.client()
    await second.close()
    expect(await client.submit(new Add(1))).toBe(1)
    await first.close()
    const again = await cluster.open(1)
    expect(await client.submit(new Add(1))).toBe(2)
    await cluster.time.waitFor(() => expect(again.health.isReady).toBe(true))
  })

  it('keeps waiting after it has lost its disk, and votes once a third has caught up', async () => {
    const [first, second] = await voterAndLearner()
    const client = await cluster.client()
    await second.close()
    await cluster.join(2, 1, { storage: new Storage({ level: 'MEMORY' }) })
    expect(typesAt(2)).toBe('1 voter, 2 learner')
    await cluster.join(3, 1)
    expect(typesAt(3)).toBe('1 voter, 2 voter, 3 voter')
    await first.close()
    expect(await client.submit(new Add(1))).toBe(1)
  })

  it('does not count while it is down, so a third waits in its turn until both are up', async () => {
    const [, second] = await voterAndLearner()
    await second.close()
    await cluster.join(3, 1)
    await cluster.time.sleep(30_000)
    expect(typesAt(1)).toBe('1 voter, 2 learner, 3 learner')
    await cluster.join(2, 1)
    await cluster.time.waitFor(() => expect(typesAt(1)).toBe('1 voter, 2 voter, 3 voter'), 5_000)
  })

  it('votes when an operator promotes it', async () => {
    const [first] = await voterAndLearner()
    await first.cluster.promote(2)
    await cluster.time.sleep(5_000)
    expect(typesAt(1)).toBe('1 voter, 2 voter')
  })

  it('votes when it replaces the voter', async () => {
    const [, second] = await voterAndLearner()
    await second.cluster.replace(1, second.address)
    expect(typesAt(2)).toBe('2 voter')
  })

  it('stays a learner for good when an operator demotes it', async () => {
    const [first] = await voterAndLearner()
    await first.cluster.demote(2)
    await cluster.join(3, 1)
    await cluster.time.sleep(5_000)
    expect(typesAt(1)).toBe('1 voter, 2 learner, 3 learner')
  })
})

describe('the survivor of two voters', () => {
  it('removes the other by force while it is still opening, even before it has read its log', async () => {
    const fileSystem = new MemoryFileSystem()
    cluster = new Cluster([fileSystem, new MemoryFileSystem()])
    await cluster.openAll()
    await Promise.all([...cluster.servers.values()].map((server) => server.close()))
    const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 64 * 1024 })
    const shared = { transport: cluster.transport(), context: cluster.time.context, logger: silentLogger }
    let removal: Promise<void> | undefined
    const survivor = await RaftServer.open(
      { ...shared, memberId: 1, members: cluster.members, storage, stateMachine: new Counter() },
      (server) => void (removal = server.cluster.remove(2, { force: true })),
    )
    cluster.servers.set(1, survivor)
    await removal
    expect(typesAt(1)).toBe('1 voter')
  })
})
