import { VirtualTime } from '@copycat-tooling/virtual-time'
import { Command } from '@copycat/protocol'
import { decodeResponse, encodeKeepAliveRequest, MessageType } from '@copycat/protocol/wire'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from './cluster.ts'
import { rawKey, registerRaw } from './raw-session.ts'

class Import extends Command {
  static readonly operation = 'import'
}

class SlowMachine extends StateMachine {
  protected readonly state = {}
  readonly #work: () => void

  constructor(work: () => void) {
    super()
    this.#work = work
  }

  configure(executor: Executor): void {
    executor.register(Import, this.#work)
  }
}

/** A cluster in which each `Import` takes `millis`. The members share one clock, so each of them takes its part of that. */
async function openCluster({ size, millis = 20 }: { size: number; millis?: number }) {
  const time = VirtualTime.ofTest()
  const cluster = new Cluster(memoryDisks(size), () => new SlowMachine(() => time.work(millis / size)))
  onTestFinished(() => cluster.close())
  await Promise.all(cluster.members.map(({ id, host }) => cluster.open(id, { transport: cluster.transport({ host }) })))

  const leader = await cluster.leader()
  const importer = await cluster.client({ sessionTimeout: 60_000 })
  const runImport = (length: number) => Promise.all(Array.from({ length }, () => importer.submit(new Import())))
  return { cluster, time, leader, runImport }
}

/** Registers a session with the leader. @returns a function that renews it, which nothing else does. */
async function openSilentSession(cluster: Cluster): Promise<() => Promise<unknown>> {
  const { memberId } = await cluster.leader()
  const connection = await cluster.transport().connect(cluster.members[memberId - 1]!)
  const session = await registerRaw(connection)
  const request = encodeKeepAliveRequest({ session, acknowledgedSequence: 0, eventIndex: 0, binding: 0, key: rawKey })

  return () => connection.request(MessageType.keepAlive, [request], { timeout: 60_000 }).then(decodeResponse)
}

describe("Another client's backlog", () => {
  it.each([
    { size: 1, count: 500, millis: 20 },
    { size: 3, count: 500, millis: 20 },
    // Only with one member, because the others share its event loop here, and would work through its pauses.
    { size: 1, count: 20, millis: 1_000 },
  ])('of $count commands of $millis ms costs no lease in a cluster of $size', async ({ size, count, millis }) => {
    const { cluster, runImport } = await openCluster({ size, millis })
    const bystander = await cluster.client()
    const { lease } = bystander.session
    const { signal } = lease
    lease.hold()

    await runImport(count)

    expect(signal.aborted).toBe(false)
  })
})

describe('A renewal', () => {
  it("is rejected if its session's expiry waits in the backlog", async () => {
    const { cluster, time, leader, runImport } = await openCluster({ size: 1 })
    const renew = await openSilentSession(cluster)

    // The session becomes overdue during the first import, at whose end its expiry is logged behind the second.
    await time.sleep(4_500)
    const first = runImport(100)
    await time.sleep(1_500)
    const second = runImport(100)
    await first
    await time.sleep(500)
    expect(leader.status.sessions).toBe(2)

    await expect(renew()).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
    await second
  })

  it('is rejected by a leader that has just lost its majority', async () => {
    const { cluster, leader } = await openCluster({ size: 3 })
    const renew = await openSilentSession(cluster)
    await renew()

    const followers = cluster.members.filter(({ id }) => id !== leader.memberId).map(({ host }) => host)
    cluster.network.partition([`host${leader.memberId}`], followers)

    await expect(renew()).rejects.toMatchObject({ code: 'COPYCAT_NOT_LEADER' })
    cluster.network.heal()
  })
})
