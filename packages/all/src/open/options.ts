import type { ResourceType } from '@copycat/core'
import { serverOptionRules } from '@copycat/raft/internal'
import type { CopycatReplicaOptions, ThreadOptions } from '@copycat/replica'
import type { TcpTransportOptions } from '@copycat/transport-tcp'
import { checkBoolean, checkDuration, checkOptions, ConfigurationError, type LoggerTarget } from '@copycat/utils'
import { type EnvironmentOptions, variables } from '../environment/settings.ts'

/** Options of a replica that {@link openCopycat} sets itself, or redeclares with another type or default. */
type Chosen = 'transport' | 'storage' | 'context' | 'signal' | 'resources' | 'thread' | 'threadOptions' | 'logger' | 'openTimeout'

/**
 * Options of {@link openCopycat}. It also takes the options of `CopycatReplica.open` that tune a member, such as `sessionTimeout`
 * and `permissions`. A client ignores those that only members have.
 */
export interface OpenCopycatOptions
  extends
    EnvironmentOptions,
    Omit<CopycatReplicaOptions, keyof EnvironmentOptions | Chosen>,
    Pick<TcpTransportOptions, 'tls' | 'secrets' | 'insecure'> {
  /**
   * The application's own types of resources. The built-in ones are always there. A URL names a module: all types and lists of
   * types that it exports count. `thread: 'worker'` needs URLs. @default []
   */
  readonly resources?: readonly (ResourceType | URL)[]
  /** With `client`, this process never runs a member, not even as a standby. Use it for scripts. @default 'auto' */
  readonly role?: 'auto' | 'client'
  /**
   * With `worker`, a member runs in a worker thread, and the cluster stays healthy while the application blocks its event
   * loop. The blocked process itself still loses its session and its locks after the session timeout. @default 'main'
   */
  readonly thread?: 'main' | 'worker'
  /** Options of the worker thread, with `thread: 'worker'`. */
  readonly threadOptions?: ThreadOptions
  /**
   * Receives all log lines of the member, the client and the transport.
   * @default warnings through `process.emitWarning`, and one line on the standard error that says what the process has become
   */
  readonly logger?: LoggerTarget
  /**
   * With false, `openCopycat` resolves as soon as the settings are checked, so that the application can answer its probes. Calls
   * then wait until the cluster is found. @default true
   */
  readonly waitForCluster?: boolean
  /**
   * Milliseconds after which the opening gives up. Until then, the log says what it waits for.
   * @default 30_000 for a client that waits for the cluster; otherwise `Infinity`, because members may be started hours apart
   */
  readonly openTimeout?: number
  /**
   * Whether SIGTERM and SIGINT stop the workers. If the application has no listener for the signal, Copycat then drains, and the
   * signal ends the process. Otherwise calls keep working until the application closes Copycat. SIGHUP (a closed terminal) and
   * SIGUSR2 (nodemon) drain too, but have no effect on Copycat if the application listens for them. @default true
   */
  readonly handleSignals?: boolean
  /** Milliseconds that running jobs get after a signal, and the default `timeout` of `drain`. @default 10_000 */
  readonly drainTimeout?: number
}

const {
  transport: _transport,
  storage: _storage,
  stateMachine: _machine,
  context: _context,
  signal: _signal,
  ...rules
} = serverOptionRules

/** @throws {ConfigurationError} */
export function checkOpenOptions(options: OpenCopycatOptions): void {
  const others = [
    ...Object.keys(variables),
    'tls',
    'secrets',
    'insecure',
    'threadOptions',
    'serializer',
    'recovery',
    'callTimeout',
    'stallThreshold',
    'name',
  ]
  checkOptions(options, {
    ...rules,
    ...Object.fromEntries(others.map((name) => [name, true] as const)),
    resources: (option, value) => {
      if (!Array.isArray(value)) throw new ConfigurationError(option, value, 'must be a list of types of resources, or of URLs')
    },
    role: (option, value) => {
      if (value !== 'auto' && value !== 'client') throw new ConfigurationError(option, value, "must be 'auto' or 'client'")
    },
    thread: (option, value) => {
      if (value !== 'main' && value !== 'worker') throw new ConfigurationError(option, value, "must be 'main' or 'worker'")
    },
    waitForCluster: checkBoolean,
    handleSignals: checkBoolean,
    openTimeout: (option, value) => checkDuration(option, value, { allowInfinity: true }),
    drainTimeout: (option, value) => checkDuration(option, value, { allowZero: true }),
  })
}
