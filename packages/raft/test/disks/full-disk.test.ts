// @module-tag heavy
import type { Member } from '@copycat/protocol'
import type { RaftServer } from '@copycat/raft'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { quotaErrors } from '@copycat/storage/test/white-box'
import { afterEach, expect, it } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add } from '../counter.ts'

let cluster: Cluster

afterEach(() => cluster.close())

/** Creates the cluster, and returns functions that fill a member's disk and free it again. */
function createCluster(size: number) {
  const disks = memoryDisks(size)
  cluster = new Cluster(disks)

  const fillDisk = (memberId: number, { freeBytes = 0 } = {}): void => {
    const disk = disks[memberId - 1]!
    disk.faults.capacity = disk.usedBytes + freeBytes
  }
  const freeDisk = (memberId: number): void => {
    delete disks[memberId - 1]!.faults.capacity
  }
  return { fillDisk, freeDisk }
}

it('a server votes while its log waits for a full disk, and catches up when there is space', async () => {
  const { fillDisk, freeDisk } = createCluster(3)
  await cluster.openAll()
  const client = await cluster.client()
  await client.submit(new Add(1))

  const leader = await cluster.leader()
  const full = cluster.allServers.find((server) => server !== leader)!
  const third = cluster.allServers.find((server) => server !== leader && server !== full)!
  fillDisk(full.memberId)

  // The two others have room, so the state may grow.
  let sum = 1
  while (full.health.problems.every(({ code }) => code !== 'COPYCAT_DISK_STALLED')) {
    await Promise.all(Array.from({ length: 50 }, () => client.submit(new Add(1))))
    sum += 50
    await cluster.time.sleep(10)
  }

  expect(messagesOf(full)).toMatch(
    /a write has been waiting for \d+ ms: the disk of member \d is nearly full \(.* free, .* needed\)/,
  )

  await leader.close()
  cluster.servers.delete(leader.memberId)
  expect((await cluster.leader()).memberId).toBe(third.memberId)

  freeDisk(full.memberId)
  expect(await client.submit(new Add(1))).toBe(sum + 1)
})

it.each([
  ['nearly full', 100_000],
  ['full', 0],
])('callers notice nothing when only the disk of the leader is %s', { tags: 'heavy' }, async (_, freeBytes) => {
  const { fillDisk } = createCluster(3)
  await cluster.openAll()
  const { memberId } = await cluster.leader()

  // Like the client inside a replica, this one prefers its own member.
  const members = [...cluster.members].sort((a, b) => Number(b.id === memberId) - Number(a.id === memberId))
  const client = await cluster.client({ strategy: () => members })
  fillDisk(memberId, { freeBytes })

  for (let round = 1; round <= 100; round++) {
    const sums = await Promise.all(Array.from({ length: 50 }, () => client.submit(new Add(1))))
    expect(sums.at(-1)).toBe(50 * round)
    await cluster.time.sleep(50)
  }

  expect((await cluster.leader()).memberId).not.toBe(memberId)
})

it('a leader hears of a full disk before it accepts what the disk cannot store', async () => {
  const { fillDisk } = createCluster(5)
  const { network, members } = cluster
  const open = ({ id, host }: Member): Promise<RaftServer> => cluster.open(id, { transport: cluster.transport({ host }) })

  await Promise.all(members.map(open))
  const hearsOf = (leader: RaftServer, { memberId }: RaftServer, timeout: number): Promise<void> =>
    cluster.time.waitFor(() => expect(messagesOf(leader)).toContain(`the disk of member ${memberId} is nearly full`), timeout)

  const first = await cluster.leader()
  const [full, ...others] = cluster.allServers.filter((server) => server !== first)
  fillDisk(full!.memberId)
  await hearsOf(first, full!, 5_000)

  for (const next of others) {
    const leader = await cluster.leader()
    await leader.cluster.transferLeadership(next.memberId)
    await hearsOf(next, full!, 500)
  }

  const last = others.at(-1)!
  network.partition(
    [`host${full!.memberId}`],
    members.filter(({ id }) => id !== full!.memberId).map(({ host }) => host),
  )
  await cluster.time.waitFor(() => expect(messagesOf(last)).not.toContain('nearly full'), 10_000)

  network.heal()
  await cluster.time.waitFor(() => expect(full!.cluster.leader).toBe(last.memberId), 10_000)

  await hearsOf(last, full!, 500)
})

it.each([
  [1, /within 2500 ms; the disk of member 3 is nearly full \(.* free, .* needed\)/],
  [2, /the change is in progress; the disk of member 3 is nearly full \(.* free, .* needed\)/],
])('names the full disk of a member that joins %i voters and cannot store the log', async (voters, expected) => {
  cluster = new Cluster(memoryDisks(voters))
  await cluster.openAll()
  const client = await cluster.client()

  await Promise.all(Array.from({ length: 10_000 }, () => client.submit(new Add(1))))

  const fileSystem = new MemoryFileSystem({ capacity: 60_000 })
  const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 16_384 })
  const message = await cluster.join(3, 1, { storage, openTimeout: 2_500 }).then(() => 'opened', String)

  expect(message).toMatch(expected)
  expect(message).not.toMatch(/has not responded|entries/)
})

it.each(Object.entries(quotaErrors))(
  'names the quota of a server that cannot begin its term (%s)',
  { tags: 'posix' },
  async (_, error) => {
    const fileSystem = new MemoryFileSystem()
    cluster = new Cluster([fileSystem])
    const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 2_048 })
    const firstRun = await cluster.open(1, { storage })
    await firstRun.close()

    fileSystem.faults.before = (operation, path) => {
      if (operation === 'open' && path.endsWith('.tmp')) throw error
    }

    // Each start adds an entry to the last segment, until that is full.
    const restart = async (): Promise<void> => {
      for (let start = 0; start < 50; start++) {
        const restarted = await cluster.open(1, { openTimeout: 1_500, storage })
        await restarted.close()
      }
    }

    await expect(restart()).rejects.toThrow(/the disk of member 1 is nearly full .*check the quota/)
  },
)

function messagesOf({ health }: RaftServer): string {
  return health.problems.map(({ message }) => message).join()
}
