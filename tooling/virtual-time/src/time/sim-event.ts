/** The kind of an event. It matters after a pause, when Node.js runs timers before it reads sockets. */
export type EventKind = 'timer' | 'io' | 'turn'

/** Something that happens at a virtual time. */
export interface SimEvent {
  /** Virtual microseconds since the start of the run; an integer. */
  time: number
  /** Order among events of the same time: lower values run first. */
  tie: number
  sequence: number
  readonly kind: EventKind
  /**
   * The process to which the event belongs; undefined for events of the environment. The event is dropped if the process ends
   * first.
   */
  readonly process: ScheduledProcess | undefined
  readonly life: number
  isCancelled: boolean
  /** The event's index in the scheduler's binary heap. */
  place: number
  readonly run: () => void
}

/** A process, as the scheduler sees it: its events run, wait for the end of a pause, or are dropped. */
export interface ScheduledProcess {
  readonly number: number
  readonly life: number
  readonly isUp: boolean
  readonly isPaused: boolean
  defer(event: SimEvent): void
  run(callback: () => void): void
}
