import { ResourceClient } from '@copycat/core'
import { DistributedTopic } from '@copycat/resources-coordination'
import { Serializer } from '@copycat/serializer'
import { CopycatError, silentLogger } from '@copycat/utils'
import type { SeededRandom } from '../env/index.ts'
import { type Actor, Calls, deadline } from '../resources/calls.ts'
import {
  type ClientWorld,
  Replicas,
  resourceReplica,
  type RunOptions,
  type Workload,
  type WorkloadPorts,
} from '../simulator/index.ts'

/** A burst has up to this many messages. That is several times what a session keeps, and what a client has in flight. */
const maxBurst = 2_000

/** A burst may take this many milliseconds longer than one that nobody hears. A rate limit gives up after a second. */
const maxDelay = 900

/** The most milliseconds that a slow listener needs for a message. */
const maxCost = 8

/**
 * The first client publishes bursts, the second listens and keeps up, and the others listen slowly.
 *
 * - `listener-isolation`: a burst, and so every call behind it, takes hardly longer than the same burst without listeners.
 * - `topic-delivery`: each listener hears the messages in order. The one that keeps up misses none once the faults are over.
 */
export class ListenerWorkload implements Workload {
  readonly counts: Workload['counts']
  private readonly ports: WorkloadPorts
  private readonly calls: Calls
  private readonly replicas: Replicas
  private published = 0
  /** The messages that were published after the faults, and that the listener which keeps up has yet to hear. */
  private readonly owed = new Set<number>()

  constructor(options: RunOptions, ports: WorkloadPorts) {
    this.ports = ports
    this.calls = new Calls(options, ports)
    this.counts = this.calls.counts
    this.replicas = new Replicas({
      make: (timerThrew) => resourceReplica([DistributedTopic], timerThrew),
      fail: (invariant, text) => ports.fail(invariant, text),
    })
  }

  machine(label: string, id?: number): ReturnType<Workload['machine']> {
    return this.replicas.add(label, id)
  }

  async program(world: ClientWorld): Promise<void> {
    const client = await world.open().catch(async (error: unknown) => {
      if (!CopycatError.is(error)) throw error
      await world.sleep(100)
    })
    if (client === undefined) return world.mayStart ? this.program(world) : undefined

    const { name } = world
    const resources = new ResourceClient(client, new Serializer(), silentLogger)
    const actor: Actor = { world, name, random: world.random as SeededRandom, resources, session: client.session }

    const process = name.split('/')[0]
    if (process === 'client-1') while (world.mayStart) await this.compareBursts(actor)
    else await this.listen(actor, process !== 'client-2')

    await client.close()
  }

  end(): void {
    this.replicas.settled()
    const { size } = this.owed
    if (size > 0) this.ports.fail('topic-delivery', `a listener that keeps up has missed ${size} messages`)
  }

  private async compareBursts(actor: Actor): Promise<void> {
    const { calls, ports } = this
    const { world, random } = actor
    await calls.rest(actor, random.integer(8_000))
    const heard = await calls.create('/heard', DistributedTopic<number>, actor)
    const unheard = await calls.create('/unheard', DistributedTopic<number>, actor)
    if (heard === undefined || unheard === undefined || !world.mayStart) return

    const isCalm = calls.isCalm(world.now())
    const numbers = Array.from({ length: random.between(1, maxBurst) }, () => ++this.published)
    // At revision 1, a burst can overflow any session.
    if (isCalm && ports.revision() >= 2) for (const number of numbers) this.owed.add(number)

    const delayed = await this.timeBurst(heard, numbers, actor)
    if (!isCalm || delayed <= maxDelay) return

    const usual = await this.timeBurst(unheard, numbers, actor)
    if (delayed - usual > maxDelay)
      ports.fail('listener-isolation', `${numbers.length} messages took ${delayed} ms, and only ${usual} ms without listeners`)
  }

  private async timeBurst(topic: DistributedTopic<number>, numbers: readonly number[], actor: Actor): Promise<number> {
    const startedAt = actor.world.now()
    await Promise.all(
      numbers.map((number) => this.calls.attempt('publish', actor, () => topic.publish(number, { timeout: deadline }))),
    )
    return Math.round(actor.world.now() - startedAt)
  }

  private async listen(actor: Actor, isSlow: boolean): Promise<void> {
    const { calls, ports } = this
    const { world, name, random } = actor
    const cost = random.between(1, maxCost)
    let last = 0
    let busyUntil = 0

    const hear = (number: number): void => {
      if (number <= last) ports.fail('topic-delivery', `${name} hears message ${number} after ${last}`)
      last = number
      if (!isSlow) return void this.owed.delete(number)
      if (!world.mayStart) return

      busyUntil = Math.max(busyUntil, world.now()) + cost
      world.block(busyUntil - world.now())
    }

    let listener
    while (listener === undefined && world.mayStart) {
      const topic = await calls.create('/heard', DistributedTopic<number>, actor)
      listener = topic && (await calls.attempt('onMessage', actor, () => topic.onMessage(hear, { timeout: deadline })))
    }

    // Stay for the burst that was running when the time was up.
    await calls.rest(actor, Infinity)
    await world.sleep(2 * maxDelay)
  }
}
