import { DistributedQueue } from '@copycat/resources-collections'
import { type Actor, type Calls, deadline } from './calls.ts'
import type { QueueOracle } from './queue-oracle.ts'

/** Clients that offer items to queues, poll them, and wait for them. */
export class Takers {
  private readonly calls: Calls
  private readonly queues: QueueOracle
  private lastItem = 0

  constructor(calls: Calls, queues: QueueOracle) {
    this.calls = calls
    this.queues = queues
  }

  async queue(path: string, actor: Actor): Promise<void> {
    const queue = await this.calls.create(path, DistributedQueue<number>, actor)
    if (queue === undefined) return

    const { random, world } = actor
    if (random.chance(1, 2)) {
      const item = ++this.lastItem
      this.queues.offering(path, item, world.now())

      const outcome = await this.calls.attempt(
        'add',
        actor,
        async () => {
          await queue.add(item, { timeout: deadline })
          return true
        },
        () => this.queues.notOffered(item),
      )
      if (outcome !== undefined) this.queues.offered(item, world.now())
      return
    }

    const patience = random.chance(1, 2) ? undefined : random.between(1, 2_000)
    await this.remove(queue, actor, patience)
  }

  /** Called at the end, when all other clients have closed: takes all items that are left. */
  async drain(actor: Actor): Promise<void> {
    for (const path of this.queues.paths) {
      const queue = await this.calls.create(path, DistributedQueue<number>, actor)
      if (queue === undefined) continue

      for (;;) {
        const size = await this.calls.attempt('size', actor, () => queue.size({ timeout: deadline }))
        if (size === 0) this.queues.empty(path)
        if (size === undefined || size === 0) break

        const began = actor.world.now()
        if (await this.remove(queue, actor, deadline)) continue

        // The waiters of other clients are gone, so none of them may keep this one from its item.
        if (actor.world.now() - began >= deadline * 0.9)
          this.calls.ports.fail('exclusive-ownership', `take waits although ${path} has items`)
        break
      }
    }
  }

  /** @param patience milliseconds for which `take` waits; undefined: `poll`. @returns whether an item came out. */
  private async remove(queue: DistributedQueue<number>, actor: Actor, patience: number | undefined): Promise<boolean> {
    const { path } = queue
    const began = actor.world.now()
    const call = async (): Promise<boolean> => {
      const item = await (patience === undefined ? queue.poll({ timeout: deadline }) : queue.take({ timeout: patience }))
      if (item === undefined) this.queues.notRemoved(path)
      else this.queues.removed(path, item, { began, ended: actor.world.now() })
      return item !== undefined
    }

    this.queues.removing(path)
    const mayFail = patience !== undefined
    const hasItem = await this.calls.attempt('take', actor, call, () => this.queues.notRemoved(path), mayFail)
    return hasItem === true
  }
}
