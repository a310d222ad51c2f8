import { Heap } from '@copycat/utils/internal'
import { turnUntilFalse } from './event-loop.ts'
import type { EventKind, SimEvent, ScheduledProcess } from './sim-event.ts'
import { TraceHash } from './trace-hash.ts'

/**
 * Virtual time: a queue of events that run one after the other. Between two events, all pending microtasks run. So the order of
 * the events decides everything.
 */
export class Scheduler {
  /** Virtual microseconds since the start of the run. */
  now = 0
  /** Number of events that have run. */
  events = 0
  readonly trace: TraceHash = new TraceHash()
  /** Called after each event, once the microtasks and {@link execute} callbacks that it caused have run. */
  onStep: ((process: ScheduledProcess | undefined) => void) | undefined
  private readonly heap = new Heap(isBefore)
  private readonly soon: (() => void)[] = []
  private sequence = 0
  /** Whether {@link onStep} must still be called for the last event. */
  private hasStepped = false
  private isStopped = false
  /** The process of the current event. */
  private actor: ScheduledProcess | undefined

  /**
   * Calls `run` at `time`, in virtual microseconds. The event of a process is dropped when the process ends, and delayed while
   * the process is paused.
   */
  at(time: number, kind: EventKind, process: ScheduledProcess | undefined, run: () => void): SimEvent {
    return this.insert(Math.max(this.now, Math.ceil(time)), 0, kind, process, run)
  }

  /** Like {@link at}, with an order among events of the same time: lower values run first, and 0 is the default. */
  insert(time: number, tie: number, kind: EventKind, process: ScheduledProcess | undefined, run: () => void): SimEvent {
    const event: SimEvent = {
      time,
      tie,
      sequence: this.sequence++,
      kind,
      process,
      life: process?.life ?? 0,
      isCancelled: false,
      place: -1,
      run,
    }
    this.heap.put(event)
    return event
  }

  /** Reschedules an event that was taken off the queue, at its updated `time`. */
  reinsert(event: SimEvent): void {
    event.sequence = this.sequence++
    this.heap.put(event)
  }

  /** Calls `run` after the current event and after earlier calls of this method, but before the next event. */
  execute(run: () => void): void {
    this.soon.push(run)
  }

  /** Attributes the rest of the current event to `process`, for the trace hash and for {@link onStep}. */
  actsFor(process: ScheduledProcess): void {
    this.trace.add(process.number)
    this.actor = process
  }

  stop(): void {
    this.isStopped = true
  }

  /**
   * Runs events until the virtual time `until`, in microseconds, or until {@link stop}. The time is then `until`, unless it was
   * stopped.
   */
  run(until: number): Promise<void> {
    this.isStopped = false
    return turnUntilFalse(() => this.turn(until))
  }

  /**
   * Runs the next event, or the {@link execute} callbacks left by the last one. Microtasks run between two calls.
   * @returns whether there is more to do.
   */
  private turn(until: number): boolean {
    if (this.soon.length > 0) {
      this.drain()
      return true
    }

    if (this.hasStepped) {
      this.hasStepped = false
      this.onStep?.(this.actor)
    }
    if (this.isStopped) return false

    let event: SimEvent | undefined
    do {
      event = this.heap.first
      if (event === undefined || event.time > until) {
        this.now = Math.max(this.now, until)
        return false
      }

      this.heap.remove(event)
    } while (event.isCancelled)

    this.now = event.time
    this.events += 1
    this.actor = event.process
    this.hasStepped = this.runEvent(event)
    this.drain()

    return true
  }

  /** Runs an event, unless its process has ended or is paused. @returns whether it ran. */
  private runEvent(event: SimEvent): boolean {
    const { process } = event
    if (process === undefined) {
      this.trace.add(event.time)
      event.run()
      return true
    }

    if (process.life !== event.life || !process.isUp) return false
    if (process.isPaused) {
      process.defer(event)
      return false
    }

    this.trace.add(event.time)
    this.trace.add(process.number)
    process.run(event.run)
    return true
  }

  private drain(): void {
    if (this.soon.length === 0) return
    for (let at = 0; at < this.soon.length; at++) this.soon[at]!()

    // Do not set the length to 0: that would release memory which the next event needs again.
    while (this.soon.length > 0) this.soon.pop()
  }
}

/** Events run in the order of `time`, then of the tie-breaker `tie`, then in the order in which they were added. */
function isBefore(a: SimEvent, b: SimEvent): boolean {
  if (a.time !== b.time) return a.time < b.time
  return a.tie === b.tie ? a.sequence < b.sequence : a.tie < b.tie
}
