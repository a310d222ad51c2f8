// @module-tag lengthy
import { Command, Query } from '@copycat/protocol'
import type { RaftServer } from '@copycat/raft'
import { type Commit, type Executor, StateMachine } from '@copycat/state-machine'
import { MemoryFileSystem } from '@copycat/storage'
import { CopycatError } from '@copycat/utils'
import { afterEach, describe, expect, it } from 'vitest'
import { Cluster } from '../cluster.ts'

/** Stores so many bytes under a key. */
class Put extends Command {
  static readonly operation = 'put'
  readonly key: number
  readonly bytes: Uint8Array

  constructor(key: number, bytes: Uint8Array) {
    super()
    this.key = key
    this.bytes = bytes
  }
}

/** Removes all keys. */
class Clear extends Command {
  static readonly operation = 'clear'
  static readonly allowedOverQuota = true
}

class Keys extends Query<number> {
  static readonly operation = 'keys'
}

class Store extends StateMachine {
  private readonly state = { values: new Map<number, Uint8Array>() }

  configure(executor: Executor): void {
    executor.register(Put, (commit: Commit<Put>) => void this.state.values.set(commit.operation.key, commit.operation.bytes))
    executor.register(Clear, () => this.state.values.clear())
    executor.register(Keys, () => this.state.values.size)
  }
}

const megabyte = 1_000_000

let cluster: Cluster
let disks: readonly MemoryFileSystem[]

afterEach(() => cluster.close())

/** A cluster of three whose disks hold so many bytes. */
async function openCluster(capacities: readonly number[]): Promise<RaftServer> {
  disks = capacities.map(() => new MemoryFileSystem())
  cluster = new Cluster(disks, () => new Store(), { sessionTimeout: 60_000 })
  await cluster.openAll()
  disks.forEach((disk, at) => (disk.faults.capacity = capacities[at]!))
  return cluster.leader()
}

describe('a cluster whose disks fill up', () => {
  it('refuses growth, goes on to read and delete, and takes growth again by itself', { tags: 'heavy' }, async () => {
    const leader = await openCluster([2, 2, 2].map((size) => size * megabyte))
    const client = await cluster.client()
    let key = 0
    let refusal: unknown

    // Close to the limit, the leader may refuse for a moment, because it estimates what its followers have not stored yet.
    for (let attempt = 0; attempt < 1_000 && (refusal === undefined || leader.health.canWrite); attempt++) {
      refusal = await client.submit(new Put(key, new Uint8Array(10_000).fill(key))).catch((error: unknown) => error)
      if (refusal === undefined) key += 1
    }

    expect(refusal).toMatchObject({ code: 'COPYCAT_QUOTA', outcome: 'not-applied' })
    expect(await client.submit(new Keys())).toBe(key)
    expect(leader.health).toMatchObject({ isReady: true, canWrite: false, problems: [{ code: 'COPYCAT_QUOTA' }] })

    await client.submit(new Clear())
    expect(await client.submit(new Keys())).toBe(0)

    for (;;) {
      const error: unknown = await client.submit(new Put(1, new Uint8Array(10_000))).catch((thrown: unknown) => thrown)
      if (error === undefined) break
      expect(CopycatError.is(error) && error.outcome).toBe('not-applied')

      await cluster.time.sleep(50)
    }
    expect(await client.submit(new Keys())).toBe(1)
    await cluster.time.waitFor(() => expect(leader.health).toMatchObject({ canWrite: true, problems: [] }))
  })

  it('keeps growing while a majority has space, under a leader that has space too', { tags: 'heavy' }, async () => {
    const leader = await openCluster([Infinity, Infinity, Infinity])
    const client = await cluster.client()

    disks[leader.memberId - 1]!.faults.capacity = 0.5 * megabyte
    for (let key = 0; key < 300;) {
      await client.submit(new Put(key, new Uint8Array(10_000))).then(
        () => (key += 1),
        async (error: unknown) => {
          expect(error).toMatchObject({ outcome: 'not-applied' })
          await cluster.time.sleep(50)
        },
      )
    }

    expect(await client.submit(new Keys())).toBe(300)
    await cluster.time.waitFor(async () => expect((await cluster.leader()).memberId).not.toBe(leader.memberId))
  })
})
