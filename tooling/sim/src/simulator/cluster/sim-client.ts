import { anyServer, leaderFirst } from '@copycat/client'
import { ClientCore, resolveRaftClientOptions } from '@copycat/client/internal'
import type { MemberAddress } from '@copycat/protocol'
import { tuned } from '@copycat/utils/flow'
import { SimContext, type SimProcess } from '../../env/index.ts'
import type { Transport } from '@copycat/transport'
import type { Logger, Random } from '@copycat/utils'
import { checkPromiseOrder } from '../checks/promise-order.ts'
import type { Invariant } from '../invariants.ts'

/** Options with which the clients of a run are opened. */
export interface SimClientSettings {
  readonly members: readonly MemberAddress[]
  readonly openTimeout: number
  readonly sessionTimeout: number
  readonly requestTimeout: number
  readonly maxInFlight: number
  readonly maxQueueDelay?: number
  readonly recovery: 'close' | 'recover'
}

/**
 * Everything that the application code of a simulated client may use. It must not take time or random numbers from anywhere else.
 */
export interface ClientWorld {
  /** Name of the client, unique in the run. */
  readonly name: string
  /** Seeded random numbers for this client, separate for each start of its process. */
  readonly random: Random
  /** Writes to the report of the run. The default logger would read the real clock, which fails a run. */
  readonly logger: Logger
  /** Virtual milliseconds since the start of the run. */
  now(): number
  /** Resolves after `millis` milliseconds of the client's own clock. Never resolves if the client's process ends earlier. */
  sleep(millis: number): Promise<void>
  /** Blocks the event loop of the client's process for `millis` milliseconds, from the end of the present turn. */
  block(millis: number): void
  /** Milliseconds of the client's own clock, which may drift. */
  monotonic(): number
  /** Whether the client's process has not ended since this program was started. It may be paused. */
  readonly isUp: boolean
  /** False when the run is almost over and clients must finish. */
  readonly mayStart: boolean
  /** Opens a session. Call it again when that session has ended. */
  open(): Promise<ClientCore>
}

/** The application code that a simulated client runs. The client's process ends when the promise settles. */
export type ClientProgram = (world: ClientWorld) => Promise<void>

/** A machine that runs an application with real clients. */
export class SimClient {
  readonly process: SimProcess
  /** The latest `ClientCore` that the process has opened since its last start. */
  client: ClientCore | undefined
  /** The context (clock, timers, randomness) of the currently running process. */
  context: SimContext | undefined
  /** Whether the program is still running. */
  isRunning = false
  private readonly settings: SimClientSettings
  private readonly program: ClientProgram
  private readonly events: {
    transport(context: SimContext): Transport
    logger(client: SimClient): Logger
    mayStart(): boolean
    fail(invariant: Invariant, text: string): void
    /** Called when the client's program has thrown an error. */
    threw(client: SimClient, error: unknown): void
  }

  constructor(process: SimProcess, settings: SimClientSettings, program: ClientProgram, events: SimClient['events']) {
    this.process = process
    this.settings = settings
    this.program = program
    this.events = events
  }

  start(): void {
    const { process, settings, events } = this
    const logger = events.logger(this)
    const context = SimContext.start(process, logger)
    const { life } = context

    this.context = context
    this.isRunning = true
    this.program({
      name: `${process.name}/${life}`,
      random: context.random('program'),
      logger,
      now: () => process.scheduler.now / 1_000,
      monotonic: () => process.clock.monotonic(),
      get isUp() {
        return process.life === life && process.isUp
      },
      sleep: (millis) =>
        new Promise((resolve) => {
          context.timer(context.monotonic() + millis, resolve)
        }),
      block: (millis) => process.pauseFor(millis * 1_000),
      get mayStart() {
        return events.mayStart()
      },
      open: async () => {
        // Most clients stay with the first server that they reach, so that followers also have to forward commands, serve reads
        // and deliver events.
        const strategy = context.random('strategy').integer(3) === 0 ? leaderFirst : anyServer
        const { requestTimeout: _timeout, maxInFlight: _inFlight, maxQueueDelay: _delay, ...given } = settings
        const options = { ...given, ...tuned(settings), strategy, context, logger, transport: events.transport(context) }
        const client = await ClientCore.open(resolveRaftClientOptions(options))
        checkPromiseOrder(client, (text) => events.fail('promise-order', `${process.name}: ${text}`))
        if (process.life === life) this.client = client

        return client
      },
    }).then(
      () => {
        if (process.life === life) this.isRunning = false
      },
      (error: unknown) => {
        if (process.life === life && process.isUp) events.threw(this, error)
      },
    )
  }

  kill(): void {
    this.process.kill()
  }

  /** Called by the run when the client's process has ended. */
  ended(): void {
    this.client = undefined
    this.isRunning = false
  }
}
