import {
  CopycatError,
  type CopycatErrorOptions,
  copyError,
  type InstanceTest,
  type MemberId,
  type Outcome,
  shareClass,
} from '@copycat/utils'

/**
 * The server is not the leader and knows of no leader to forward the request to, or leadership changed before anything was
 * logged. Its code is `COPYCAT_NOT_LEADER`.
 */
export class NotLeaderError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'NotLeaderError')

  readonly leader: MemberId | undefined

  constructor(leader: MemberId | undefined, options: CopycatErrorOptions = {}) {
    super(
      'COPYCAT_NOT_LEADER',
      leader === undefined
        ? 'this server is not the leader and does not know of one'
        : `this server is not the leader; member ${leader} is`,
      {
        outcome: 'not-applied',
        ...options,
      },
    )
    this.leader = leader
  }
}

/** The server or client is overloaded. Try again later. Its code is `COPYCAT_OVERLOADED`. */
export class OverloadedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'OverloadedError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_OVERLOADED', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * A quota is used up: the cluster's memory or disk space, or the client's sessions or unacknowledged results. The message says
 * what to do. Commands that only remove something are still accepted. Its code is `COPYCAT_QUOTA`.
 */
export class QuotaError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'QuotaError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_QUOTA', message, { outcome: 'not-applied', ...options })
  }
}

/** The client may not do this. The message says what was refused, and to whom. Its code is `COPYCAT_FORBIDDEN`. */
export class ForbiddenError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ForbiddenError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_FORBIDDEN', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * The cluster has ended the session, because it expired or was closed. Commands in flight may have been applied. Its code is
 * `COPYCAT_SESSION_EXPIRED`.
 */
export class SessionExpiredError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'SessionExpiredError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_SESSION_EXPIRED', message, { outcome: 'unknown', ...options })
  }
}

/**
 * The commands were logged, but the leader lost leadership before it knew that they were committed. Its code is
 * `COPYCAT_INDETERMINATE`.
 *
 * A client resends such commands by itself.
 */
export class IndeterminateError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'IndeterminateError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_INDETERMINATE', message, { outcome: 'unknown', ...options })
  }
}

/**
 * Options of {@link ApplicationError}.
 * @inline
 */
export interface ApplicationErrorOptions extends CopycatErrorOptions {
  /**
   * The application's own code: up to 64 characters that do not begin with `COPYCAT_`.
   * @default 'COPYCAT_APPLICATION'
   */
  readonly code?: string | undefined
  /** Plain data for the caller. It reaches the caller only if it has at most 2,048 bytes when it is serialized. */
  readonly data?: unknown
}

/**
 * A handler of the state machine threw. Every server has the same result. If the handler's error has a `code`, this error has it
 * too, and otherwise `COPYCAT_APPLICATION`. Unless the outcome is `not-applied`, changes that the handler made before it threw
 * remain.
 */
export class ApplicationError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ApplicationError')

  /** Additional data that the handler attached to its error for the caller. */
  declare readonly data?: unknown

  constructor(message: string, { code = 'COPYCAT_APPLICATION', data, ...options }: ApplicationErrorOptions = {}) {
    super(code, message, { outcome: 'applied', ...options })
    if (data !== undefined) this.data = data
  }

  /** Wraps any value that a handler has thrown in an `ApplicationError`, with the value as `cause`. It never throws. */
  static from(thrown: unknown, outcome: Outcome = 'applied'): ApplicationError {
    try {
      const { code } = Object(thrown) as { readonly code?: unknown }
      const message = thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : String(thrown)
      return new ApplicationError(message, { code: isApplicationCode(code) ? code : undefined, outcome, cause: thrown })
    } catch {
      return new ApplicationError('the handler threw a value that cannot be converted to a string', { outcome, cause: thrown })
    }
  }
}

/** Whether an application may use this as a code. Clients act on Copycat's own codes, for example by sending a command again. */
export function isApplicationCode(code: unknown): code is string {
  return typeof code === 'string' && code !== '' && code.length <= 64 && !code.startsWith('COPYCAT_')
}

/**
 * The command was applied once, but its result is no longer stored, because the client had acknowledged it. Its code is
 * `COPYCAT_RESULT_EXPIRED`.
 */
export class ResultExpiredError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResultExpiredError')

  constructor(options: CopycatErrorOptions = {}) {
    super('COPYCAT_RESULT_EXPIRED', 'the command was applied once, but its result is no longer stored', {
      outcome: 'applied',
      ...options,
    })
  }
}

/** The state machine does not know the operation, or cannot decode it. Its code is `COPYCAT_UNKNOWN_OPERATION`. */
export class UnknownOperationError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'UnknownOperationError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_UNKNOWN_OPERATION', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * A member of the cluster does not know this type of resource, so no resource of the type can be created. Its code is
 * `COPYCAT_UNKNOWN_RESOURCE`.
 */
export class UnknownResourceError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'UnknownResourceError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_UNKNOWN_RESOURCE', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * The result is larger than a message can be. Ask for it in parts. If the operation was a command, it was applied. Its code is
 * `COPYCAT_RESULT_TOO_LARGE`.
 */
export class ResultTooLargeError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResultTooLargeError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_RESULT_TOO_LARGE', message, { outcome: 'applied', ...options })
  }
}

/**
 * The call exceeds a limit on the size or work of a single operation, and had no effect. Split it into smaller calls. Its code is
 * `COPYCAT_TOO_LARGE`.
 */
export class TooLargeError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'TooLargeError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_TOO_LARGE', message, { outcome: 'not-applied', ...options })
  }
}

/** A message could not be decoded, so the request fails. Its code is `COPYCAT_PROTOCOL`. */
export class ProtocolError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ProtocolError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_PROTOCOL', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * The commands of a frame have the wrong sequence numbers: the next one must be `expected`. The client sends them again from
 * there, so the application never sees this error. Its code is `COPYCAT_SEQUENCE`.
 */
export class SequenceError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'SequenceError')

  readonly expected: number

  constructor(expected: number, options: CopycatErrorOptions = {}) {
    super('COPYCAT_SEQUENCE', `the next command of this session must have number ${expected}`, {
      outcome: 'not-applied',
      ...options,
    })
    this.expected = expected
  }
}

/**
 * Makes the error for a command whose result cannot be encoded or decoded, for instance because its class is not registered with
 * the serializer. The command was applied, so the outcome must not invite the caller to send it again.
 * @param error what the serializer threw.
 */
export function unreadableResult(error: unknown): unknown {
  if (!CopycatError.is(error) || error.outcome !== 'not-applied') return error
  return copyError(error, { outcome: 'applied', cause: error })
}

/**
 * `copycat init` has found a reason not to create a cluster. The code is `COPYCAT_INIT_REFUSED`.
 */
export function initRefused(reason: string): CopycatError {
  return new CopycatError('COPYCAT_INIT_REFUSED', `no cluster was created: ${reason}`, { outcome: 'not-applied' })
}

/** Like {@link initRefused}, because there is a cluster already. The error has its id as `clusterId`. */
export function clusterExists(reason: string, clusterId: string): CopycatError {
  return Object.assign(initRefused(`${reason} ${clusterId}`), { clusterId })
}
