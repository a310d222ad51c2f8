import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { CopycatError, hasRule } from '@copycat/utils'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'
import {
  type Change,
  defineDispatcher,
  type Dispatcher,
  type DispatcherType,
  Gate,
  gatePath,
  type Order,
  queuePath,
} from './dispatcher.ts'

/** An audit compares this many of the latest jobs with their changes. It counts all of them. */
const comparedJobs = 40

const options = { timeout: deadline }

/** Clients of a definition whose handlers add jobs. They check `defined-one-job-each`. No worker takes the jobs. */
export class DispatcherUsers {
  readonly type: DispatcherType
  private readonly calls: Calls
  private tokens = 0

  constructor(calls: Calls) {
    this.calls = calls
    this.type = defineDispatcher(() => ++this.tokens)
  }

  async act(actor: Actor): Promise<void> {
    const { calls } = this
    const { random } = actor
    const [dispatcher, queue, gate, marks] = await Promise.all([
      calls.create('/dispatcher', this.type, actor),
      calls.create(queuePath, DistributedJobQueue<Change>, actor),
      calls.create(gatePath, Gate, actor),
      calls.create('/marks', DistributedMap<string, number>, actor),
    ])
    if (dispatcher === undefined || queue === undefined || gate === undefined || marks === undefined) return

    const send = (order: Order): Promise<unknown> => {
      if (random.chance(3, 4)) return dispatcher.order(order, options)

      // Other clients write the same key, so the transaction often fails after its handlers have run.
      return actor.resources.transaction(async (t) => {
        t.on(marks).set('orders', ((await t.on(marks).get('orders')) ?? 0) + 1)
        t.on(dispatcher).order(order)
        if (order.followUp > 0) await t.on(dispatcher).count()
        t.on(dispatcher).order({ followUp: 0, isGated: false })
      }, options)
    }

    const orders = Array.from({ length: random.between(1, 4) }, () => ({
      followUp: random.chance(1, 3) ? random.between(1, 200) : 0,
      isGated: random.chance(1, 4),
    }))
    const isSwitched = hasRule(dispatcher['~context'].client.revision, 'externalWrites')
    const ignoreRefusal = (error: unknown): void => {
      const isEarly = !isSwitched && CopycatError.is(error, 'COPYCAT_UNKNOWN_OPERATION')
      if (!isEarly && !CopycatError.is(error, 'CLOSED')) throw error
    }
    await Promise.all(orders.map((order) => calls.attempt('order', actor, () => send(order).catch(ignoreRefusal))))

    if (random.chance(1, 2)) await calls.attempt('audit', actor, () => this.audit(dispatcher, queue))
  }

  private async audit(dispatcher: Dispatcher, queue: DistributedJobQueue<Change>): Promise<void> {
    const fail = (text: string): void => this.calls.ports.fail('defined-one-job-each', text)

    const before = await dispatcher.count(undefined, options)
    const { waiting } = await queue.counts(options)
    const { jobs } = await queue.list('waiting', { ...options, reverse: true, limit: comparedJobs })
    const after = await dispatcher.count(undefined, options)
    if (waiting < before || waiting > after) fail(`there are ${waiting} jobs for ${before} to ${after} changes`)

    const changes = jobs.map(({ data }) => data!)
    const numbers = changes.map(({ number }) => number)
    const tokens = await dispatcher.tokens(numbers, options)
    for (const [at, { number, token }] of changes.entries()) {
      if (number !== numbers[0]! - at) fail(`the latest jobs are those of the changes ${numbers.join(', ')}`)
      if (token !== tokens[at]) fail(`the job of change ${number} comes from a run of its handler that has not taken effect`)
    }
  }
}
