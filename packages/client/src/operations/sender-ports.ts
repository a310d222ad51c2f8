import type { Connection } from '@copycat/transport'
import type { Context, CopycatError, LogIndex } from '@copycat/utils'
import type { ClockReading } from '../clock-reading.ts'
import type { RetryBudget } from './retry-budget.ts'

/** What a sender of commands or queries uses of its client's options. */
export interface SenderOptions {
  readonly context: Context
  readonly requestTimeout: number
  readonly maxInFlight: number
  readonly maxInFlightBytes: number
  readonly maxQueueSize: number
  readonly maxQueueBytes: number
  readonly maxQueueDelay: number
  readonly maxEntrySize: number
  /** One budget for all senders of a client. */
  readonly budget: RetryBudget
}

/** Bytes of commands that may be in flight, and that may wait in the client. Queries have the same limits, counted separately. */
export const byteLimits: Pick<SenderOptions, 'maxInFlightBytes' | 'maxQueueBytes'> = {
  maxInFlightBytes: 8 * 1024 * 1024,
  maxQueueBytes: 256 * 1024 * 1024,
}

/** Callbacks from a command or query sender to its client. */
export interface SenderEvents {
  /** Called before results reach the application, so that the session first notices if this process was stopped. */
  onSettling(): void
  /** The cluster answered a frame of commands that was first sent at `sentAt`. */
  onAnswered(sentAt: ClockReading, appliedIndex: number): void
  /** Whether events up to `eventIndex` are still on their way to the application. An answer must not overtake them. */
  mustWait(eventIndex: LogIndex): boolean
  /** Calls `settle` once those events have reached the application, or never will. */
  hold(eventIndex: LogIndex, settle: () => void): void
  /** Commands were sent, or were cancelled before that: queries may have waited for them. */
  onCommandsSent(): void
  /** The cluster answered a frame of queries. */
  onProgress(): void
  /** A frame failed, and sending it again may help. */
  onInterrupted(connection: Connection, error: unknown): void
  /** The cluster has ended the session, or the session cannot be continued. */
  onSessionLost(error: CopycatError): void
}
