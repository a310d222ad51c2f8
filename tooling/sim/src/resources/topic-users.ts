import { DistributedTopic } from '@copycat/resources-coordination'
import { type Actor, type Calls, deadline } from './calls.ts'

type Message = readonly [burst: number, number: number, padding: string]

/** A burst has up to this many messages. That is more than a session keeps in some runs. */
const maxBurst = 80

/** With a lower limit, a session is full before its client would acknowledge anything. */
const minEventsForWaiting = 64

/** Long enough for a message to be pooled. */
const padding = 'x'.repeat(300)

/** Clients that listen to a topic while they publish bursts to it. */
export class TopicUsers {
  private readonly calls: Calls
  private bursts = 0

  constructor(calls: Calls) {
    this.calls = calls
  }

  /** `topic-delivery`: messages come in order, and none is missing without a gap. From revision 2 on, only faults cause gaps. */
  async act(path: string, actor: Actor): Promise<void> {
    const { calls } = this
    const { world, name } = actor
    const topic = await calls.create(path, DistributedTopic<Message>, actor)
    if (topic === undefined) return

    const context = topic['~context']
    const { lease } = context
    const startedAt = world.now()
    const mustKeepUp = context.client.revision >= 2 && calls.options.maxEventsPerSession >= minEventsForWaiting

    let hadGap = false
    const gaps = context.onGap(() => (hadGap = true))
    const heard = new Map<number, number[]>()
    const hear = ([burst, number]: Message): void => {
      const numbers = heard.getOrInsert(burst, [])
      if (number <= (numbers.at(-1) ?? -1))
        calls.ports.fail('topic-delivery', `${name} hears message ${number} of burst ${burst} after ${numbers.at(-1)}`)
      numbers.push(number)
    }
    const listener = await calls.attempt('onMessage', actor, () => topic.onMessage(hear, { timeout: deadline }))

    const burst = ++this.bursts
    const accepted = listener === undefined ? [] : await this.publish(topic, burst, actor)

    // Go on listening to the bursts of others. The pause also keeps bursts from taking up the whole run.
    await calls.rest(actor, actor.random.integer(2_000))
    listener?.close()
    gaps.close()
    if (!lease.isValid()) return

    // The result of a call comes after its events.
    const missing = accepted.filter((number) => heard.get(burst)?.includes(number) !== true)
    if (missing.length === 0) return

    const text = `${name} has not heard messages ${missing.join()} of burst ${burst} on ${path}`
    if (!hadGap) calls.ports.fail('topic-delivery', `${text}, and was told of no gap`)
    else if (mustKeepUp) calls.ports.missed(startedAt, text)
  }

  /** Returns the numbers of the messages that the cluster has accepted. */
  private async publish(topic: DistributedTopic<Message>, burst: number, actor: Actor): Promise<number[]> {
    const numbers = Array.from({ length: actor.random.between(1, maxBurst) }, (_, number) => number)
    const results = await Promise.all(
      numbers.map((number) =>
        this.calls.attempt('publish', actor, () =>
          topic.publish([burst, number, padding], { timeout: deadline }).then(() => number),
        ),
      ),
    )
    return results.filter((number) => number !== undefined)
  }
}
