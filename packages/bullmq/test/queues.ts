import { StateMachineTester, type TestSession } from '@copycat/executor/testing'
import * as commands from '../src/formats/commands.ts'
import { decodeEvents } from '../src/formats/events.ts'
import type { CallType } from '../src/formats/fields.ts'
import * as queries from '../src/formats/queries.ts'
import { jobStates, type NewJob, type StoredJob } from '../src/formats/records.ts'
import * as work from '../src/formats/worker-commands.ts'
import { BullMQStateMachine } from '../src/server/state-machine.ts'
import { at, fetch, fetchOne, loopToken } from './samples.ts'

/** A state machine with one client. */
export class Queues {
  tester: StateMachineTester<BullMQStateMachine> = new StateMachineTester(new BullMQStateMachine())
  private session: TestSession = this.tester.register()

  send<Input, Result>(type: CallType<Input, Result>, input: NoInfer<Input> & Partial<typeof at>): Result {
    const result: unknown = this.session.submit(new type({ ...at, ...input }))
    return result as Result
  }

  /** Connects a worker whose main loop has found the queue empty. */
  connectIdle(worker: number): void {
    this.send(commands.Connect, { request: worker, name: 'w' })
    this.send(work.MoveToActive, fetchOne({ worker }))
  }

  /** Asks for `count` jobs as a worker's main loop. @returns the ids, with undefined for an answer without a job. */
  takeSeveral(
    count: number,
    { running = 0, ...changes }: Partial<work.Fetch> & { running?: number } = {},
  ): (string | undefined)[] {
    const input = { fetch: fetch({ token: loopToken(0), worker: 1, ...changes }), count, running }
    return this.send(work.MoveToActive, input).map(({ job }) => job?.id)
  }

  add(...jobs: NewJob[]): string[] {
    return this.send(commands.Add, { jobs }).map(({ id }) => id)
  }

  take(changes: Partial<work.Fetch> = {}): string | undefined {
    return this.send(work.MoveToActive, fetchOne(changes))[0]!.job?.id
  }

  job(id: string): StoredJob | undefined {
    return this.send(queries.GetJobs, { ids: [id] })[0]
  }

  count(...lists: queries.ListName[]): number {
    const selections = (lists.length > 0 ? lists : jobStates).map((list) => ({ list, scores: undefined }))
    return this.send(queries.Count, { id: '', selections }).reduce((sum, count) => sum + count)
  }

  /** The values in a list of the queue, or of the job with this id. */
  list(list: queries.ListName, id: string = ''): string[] {
    const range = { list, id, start: 0, end: -1, isAscending: true, after: undefined }
    return this.send(queries.GetRange, range).entries.map(({ value }) => value)
  }

  /** The stored events of a queue, oldest first. */
  events(queue: string = at.queue): string[][] {
    const events: string[][] = []
    for (let from = 0, hasMore = true; hasMore;) {
      const page = this.send(queries.GetEvents, { queue, from })
      events.push(...page.batches.flatMap(({ text }) => decodeEvents(text)))
      from = (page.batches.at(-1)?.id ?? 0) + 1
      hasMore = page.hasMore
    }

    return events
  }

  /** Goes on with another server, which starts from a snapshot. */
  restart(): void {
    this.tester = new StateMachineTester(new BullMQStateMachine(), { snapshot: this.tester.snapshot() })
    this.session = this.tester.session(this.session.id)
  }

  snapshotBytes(): number {
    return [...this.tester.snapshot().chunks].reduce((sum, chunk) => sum + chunk.length, 0)
  }
}

export function many<T>(length: number, make: (at: number) => T): T[] {
  return Array.from({ length }, (_, at) => make(at))
}
