import type { MemberAddress } from '@copycat/protocol'
import { checkClientName, checkClusterId, claimedName, parseAddress } from '@copycat/protocol/internal'
import { Serializer } from '@copycat/serializer'
import type { Transport } from '@copycat/transport'
import {
  bindAsyncContext,
  checkDuration,
  checkInteger,
  checkOptions,
  ConfigurationError,
  type Context,
  definedOptions,
  type Logger,
  loggerOf,
  type LoggerTarget,
  type OptionRules,
  SystemContext,
  warningLogger,
} from '@copycat/utils'
import { checkRecoveryStrategy, type RecoveryStrategy } from './recovery.ts'
import { type ConnectionStrategy, leaderFirst, withFallback } from './connection/connection-strategy.ts'

/** Options of `RaftClient.open`. */
export interface RaftClientOptions {
  /** Addresses of some servers, at least one of which must be right. The client learns the others from the cluster. */
  readonly members: readonly MemberAddress[]
  readonly transport: Transport
  /** The id of the cluster, as `copycat status` shows it. The client refuses the servers of every other one. @default none */
  readonly clusterId?: string
  /**
   * What operators see beside the sessions, locks and deletions of this client; at most 100 characters. It is not authenticated:
   * permissions and limits use the name of a secret or a certificate.
   * @default host and process id, as in `web-1/4711`; none in a browser
   */
  readonly name?: string
  /** @default `new SystemContext()` */
  readonly context?: Context
  /** @default warnings through `process.emitWarning` */
  readonly logger?: LoggerTarget
  /** Encodes operations and results that have no codec of their own. @default `new Serializer()` */
  readonly serializer?: Serializer
  /**
   * Session timeout in milliseconds: the cluster may end the session when it has not heard from the client for so long. 0: the
   * cluster's default.
   * @default 0
   */
  readonly sessionTimeout?: number
  /** Milliseconds after which `open` rejects with `TimeoutError`. @default 30_000 */
  readonly openTimeout?: number
  /** Aborts the opening: `open` rejects with `AbortedError`. Has no effect after that. */
  readonly signal?: AbortSignal
  /**
   * Milliseconds after which a call without a `timeout` of its own rejects with `TimeoutError`. Blocking calls (`lock`,
   * `campaign`, `take`, `await`) end only if the cluster cannot be reached, or has no majority, for so long. Listeners never end
   * for this reason. `Infinity`: no limit.
   * @default 30_000
   */
  readonly callTimeout?: number
  /**
   * What the client does when the cluster has ended its session: `close`, `recover`, or a function that decides. With `recover`
   * it registers another session: the handles of lost locks fire their signals, and listeners continue. @default 'recover'
   */
  readonly recovery?: RecoveryStrategy
  /** Milliseconds for one attempt to connect. @default 1000 */
  readonly connectTimeout?: number
  /** Milliseconds in which a server must answer a request. After that, the client sends it to another server. @default 5000 */
  readonly requestTimeout?: number
  /**
   * Shortest stall of the event loop in milliseconds that the client reports. A stall is measured to within a quarter of this.
   * `Infinity`: none.
   * @default 1000
   */
  readonly stallThreshold?: number
  /** Which servers to try, and in which order. @default leaderFirst */
  readonly strategy?: ConnectionStrategy
  /** Commands that may be in flight, with 8 MiB at most, and as many queries; more wait in the client. @default 1024 */
  readonly maxInFlight?: number
  /** Operations that may wait in the client, with 256 MiB at most. More are refused with `OverloadedError`. @default 100_000 */
  readonly maxQueueSize?: number
  /**
   * Longest wait in milliseconds that the client accepts because of a slow server. If more operations wait than the server
   * answers in that time at its current rate, further calls reject with `OverloadedError`. A quarter of `maxInFlight` may wait at
   * any rate. `Infinity`: only `maxQueueSize` counts.
   *
   * While no server is connected, nothing is refused for this reason. Calls that joined an overlong queue during that time may
   * still be refused when the next server is no faster.
   * @default 2000
   */
  readonly maxQueueDelay?: number
  /** Largest command in bytes. Larger ones are refused with `ConfigurationError`. @default 8 MiB */
  readonly maxEntrySize?: number
}

/** Options of `RaftClient.drain`. */
export interface ClientDrainOptions {
  /** Total milliseconds to wait for running handlers and then for calls in flight. @default 10000 */
  readonly timeout?: number
}

/** Options with every default filled in. */
export type ResolvedRaftClientOptions = Required<Omit<RaftClientOptions, 'signal' | 'logger' | 'clusterId'>>
  & Pick<RaftClientOptions, 'signal' | 'clusterId'> & { readonly logger: Logger }

/** The defaults of {@link RaftClientOptions}. */
export const raftClientDefaults: Readonly<{
  sessionTimeout: number
  stallThreshold: number
  openTimeout: number
  connectTimeout: number
  requestTimeout: number
  callTimeout: number
  recovery: RecoveryStrategy
  strategy: ConnectionStrategy
  maxInFlight: number
  maxQueueSize: number
  maxQueueDelay: number
  maxEntrySize: number
}> = Object.freeze({
  sessionTimeout: 0,
  stallThreshold: 1_000,
  openTimeout: 30_000,
  connectTimeout: 1_000,
  requestTimeout: 5_000,
  callTimeout: 30_000,
  recovery: 'recover',
  strategy: leaderFirst,
  maxInFlight: 1_024,
  maxQueueSize: 100_000,
  maxQueueDelay: 2_000,
  maxEntrySize: 8 * 1024 * 1024,
})

const optionRules: OptionRules<RaftClientOptions> = Object.freeze({
  members: true,
  transport: true,
  clusterId: checkClusterId,
  name: true,
  context: true,
  logger: true,
  serializer: true,
  sessionTimeout: true,
  openTimeout: true,
  signal: true,
  callTimeout: true,
  recovery: true,
  connectTimeout: true,
  requestTimeout: true,
  stallThreshold: true,
  strategy: true,
  maxInFlight: true,
  maxQueueSize: true,
  maxQueueDelay: true,
  maxEntrySize: true,
})

/** Checks the options and fills in the defaults. @throws {ConfigurationError} naming option, value and rule. */
export function resolveRaftClientOptions(options: RaftClientOptions): ResolvedRaftClientOptions {
  checkOptions(options, optionRules)
  const { context = new SystemContext() } = options
  const resolved: ResolvedRaftClientOptions = {
    ...raftClientDefaults,
    context,
    name: claimedName(context.processName?.() ?? ''),
    serializer: options.serializer ?? new Serializer(),
    ...definedOptions(options),
    logger: loggerOf(options.logger ?? warningLogger(), 'client', context),
  }
  if (!Array.isArray(resolved.members) || resolved.members.length === 0)
    throw new ConfigurationError('members', resolved.members, 'must name at least one server')
  for (const member of resolved.members as readonly MemberAddress[]) parseAddress(member)
  if (typeof resolved.transport !== 'object' || resolved.transport === null)
    throw new ConfigurationError('transport', resolved.transport, 'must be a Transport')
  for (const option of ['connectTimeout', 'requestTimeout'] as const) checkDuration(option, resolved[option])
  for (const option of ['openTimeout', 'callTimeout', 'stallThreshold', 'maxQueueDelay'] as const)
    checkDuration(option, resolved[option], { allowInfinity: true })
  checkClientName(resolved.name)
  checkRecoveryStrategy(resolved.recovery)
  if (typeof resolved.strategy !== 'function') throw new ConfigurationError('strategy', resolved.strategy, 'must be a function')
  checkInteger('sessionTimeout', resolved.sessionTimeout, 0, 0xffff_ffff)
  for (const option of ['maxInFlight', 'maxQueueSize', 'maxEntrySize'] as const) checkInteger(option, resolved[option], 1)
  const strategy = withFallback(resolved.strategy, resolved.logger)
  return Object.freeze({
    ...resolved,
    recovery: typeof resolved.recovery === 'function' ? bindAsyncContext(resolved.recovery) : resolved.recovery,
    // The default strategy must not keep the async context of the caller alive.
    strategy: options.strategy === undefined ? strategy : bindAsyncContext(strategy),
  })
}
