import type { BufferOutput } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'
import type { Serializer } from '@copycat/serializer'
import { assert, type InstanceTest, shareClass } from '@copycat/utils'
import type { Consistency } from './consistency.ts'

/** Something that a client asks a state machine to do. `Result` is what its handler returns. */
export abstract class Operation<Result> {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'Operation')

  /**
   * Exists only in the type system, where it carries the type of the result. The type is wrapped, because TypeScript would
   * otherwise take `undefined` out of it, unless `exactOptionalPropertyTypes` is set.
   */
  declare readonly _result?: readonly [Result]
}

/** An operation that may change state. It is logged, and every server applies it once and in the same order. */
export abstract class Command<Result = void> extends Operation<Result> {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'Command')

  /** Exists only in the type system, where it distinguishes commands from queries. */
  declare readonly kind?: 'command'
}

/**
 * A command that a state machine schedules for itself, with `executor.schedule`. No client can send it: servers answer with
 * `ForbiddenError`. If clients may do the same, say so with `static readonly clientsMaySend = true`.
 */
export abstract class ScheduledCommand<Result = void> extends Command<Result> {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ScheduledCommand')

  /** Exists only in the type system, where it tells these commands from others. */
  declare readonly _isScheduled: true
}

/** An operation that only reads. It is not logged. */
export abstract class Query<Result> extends Operation<Result> {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'Query')

  declare readonly kind?: 'query'
  /**
   * The consistency when a call names none.
   * @default LINEARIZABLE
   */
  readonly consistency?: Consistency
  /**
   * Only for `SERIALIZABLE`, when a call names no bound: the answering server must have heard from the leader within this many
   * milliseconds. `Infinity` accepts any server that has what this client has seen, even one that is cut off.
   * @default the cluster's election timeout
   */
  readonly maxStaleness?: number
}

/** The type of an operation's result. */
export type ResultOf<O> = O extends Operation<infer Result> ? Result : never

/**
 * A result as servers store it and clients receive it. A string holds one byte per character; it is immutable, so state and
 * session can share it without a copy. `undefined` means that there is no value.
 */
export type EncodedResult = Uint8Array | string | undefined

/** Encodes and decodes the operations of one class and their results. Worth writing by hand where speed matters. */
export interface OperationCodec<O, Result> {
  /** Appends the operation's fields to `out`, without its name. */
  write(operation: O, out: BufferOutput): void
  /**
   * Decodes an operation. `bytes` may be reused after the call, so copy any part that you keep.
   * @throws any error if the bytes are not a valid operation of this class.
   */
  read(bytes: Uint8Array, start: number, end: number): O
  /** Encodes what the handler returned, for the response to the client. */
  encodeResult(result: Result): EncodedResult
  /** Decodes a result. `bytes` may be reused after the call, so copy any part that you keep. */
  decodeResult(bytes: Uint8Array | undefined): Result
}

/** A class of operations. */
export interface OperationType<O extends Operation<unknown>> {
  readonly prototype: O
  readonly name: string
  /**
   * The operation's name in messages and in the log: 1 to 64 characters from `a-z A-Z 0-9 . _ -`. It is not the name of the
   * class, because minifiers change that.
   */
  readonly operation: string
  /**
   * A handwritten codec for the operation and its result.
   * @default the serializer encodes fields and result. Servers then refuse operations with more than 100,000 parts, and with
   * errors, regular expressions or URLs. Shared objects are sent as copies
   */
  readonly codec?: OperationCodec<O, ResultOf<O>>
  /**
   * Whether servers accept the command while its resource is over quota, because memory or disks are short. Subclasses inherit
   * it.
   * - `true`: always. The command must not grow the state then, and must not give its session anything to own: the state machine
   *   is not notified of the end of a session that has sent only such commands. A revision can't switch this, so never change it
   *   for a command that is in production. Add a new command instead.
   * - `'reserve'`: until the resource has grown by another 2 % of the quota. For small commands that an instance needs to start,
   *   or to work off a backlog.
   * @default false: the command is refused with `QuotaError`
   */
  readonly allowedOverQuota?: boolean | 'reserve'
  /**
   * Says that a client needs only the permission to `read` for a command, such as one that begins to listen. Subclasses inherit
   * it.
   * @default a command needs the permission to `write`, and a query that to `read`
   */
  readonly needsOnlyRead?: boolean
  /**
   * Says that clients may send this {@link ScheduledCommand} too. Subclasses inherit it.
   * @default false: only timers run it
   */
  readonly clientsMaySend?: boolean
  /**
   * Makes every member write an audit line that says who sent this command, each time it succeeds. Set it for commands that can
   * delete much at once, such as a clear. Subclasses inherit it. The line names the operation, unless this is a string, which
   * lets a command that replaces another one keep its name in the audit log.
   * @default false
   */
  readonly audited?: boolean | string
  /**
   * The code revision that introduced this operation. The cluster refuses the operation until it has upgraded to that revision,
   * so that a rollback stays possible until then. Subclasses inherit it.
   * @default 1: the operation can be used as soon as all members have it
   */
  readonly since?: number
  /**
   * Returns the serialized key of an operation that reads or changes nothing else in its resource. Such a query doesn't wait for
   * the client's unanswered commands on other keys. The returned bytes must not change afterwards. Subclasses inherit it.
   * @default the operation may touch its whole resource
   */
  singleKey?(operation: never): string | Uint8Array
}

// Decides replicated state.
const namePattern = /^[A-Za-z0-9._-]{1,64}$/

/** Whether `name` can be the name of an operation or of a type of resources. */
export function isWireName(name: unknown): name is string {
  return typeof name === 'string' && namePattern.test(name)
}

/**
 * The class of an operation.
 * @throws {InvariantError} when the class has no valid static field `operation`.
 */
export function operationTypeOf<O extends Operation<unknown>>(operation: O): OperationType<O> {
  const type = operation.constructor as unknown as OperationType<O>
  assert(isWireName(type.operation), () => `class ${type.name} needs a static field 'operation' with its name on the wire`)
  return type
}

/** Writes an operation: u8 length of its name, the name, then the fields as the codec writes them. */
export function writeOperation<O extends Operation<unknown>>(operation: O, out: BufferOutput, serializer: Serializer): void {
  const type = operationTypeOf(operation)
  out.writeUint8(type.operation.length)
  for (let index = 0; index < type.operation.length; index++) out.writeUint8(type.operation.charCodeAt(index))

  if (type.codec !== undefined) type.codec.write(operation, out)
  else serializer.writeOperation({ ...operation }, out)
}

/**
 * Reads the name of the operation at `start`.
 * @throws {RangeError} when it is cut short.
 */
export function readOperationName(bytes: Uint8Array, start: number, end: number): string {
  const length = bytes[start]
  if (length === undefined || start + 1 + length > end) throw new RangeError('an operation is truncated')
  return latin1FromBytes(bytes, start + 1, start + 1 + length)
}

/**
 * Reads an operation.
 * @param start where its fields start, after the name.
 * @throws anything when they cannot be read.
 */
export function readOperation<O extends Operation<unknown>>(
  type: OperationType<O>,
  bytes: Uint8Array,
  start: number,
  end: number,
  serializer: Serializer,
): O {
  if (type.codec !== undefined) return type.codec.read(bytes, start, end)

  const fields = serializer.readOperation(bytes, start, end)
  // Require a plain object: `Object.assign` would turn a string or byte array into one property per element, possibly millions.
  if (typeof fields !== 'object' || fields === null || Object.getPrototypeOf(fields) !== Object.prototype)
    throw new TypeError('the fields of an operation must be a plain object')
  // A field named like a member of the prototype would call a setter, replace the prototype, or hide a method or the class.
  if (Object.keys(fields).some((name) => name in type.prototype))
    throw new TypeError('a field of an operation must not have the name of a method or accessor of its class')

  return Object.assign(Object.create(type.prototype as object) as O, fields)
}

/**
 * Encodes a result in the form in which servers store it.
 * @throws anything when it cannot be encoded; {TypeError} when the codec returns neither bytes nor a string.
 */
export function encodeResult<O extends Operation<unknown>>(
  type: OperationType<O>,
  result: ResultOf<O>,
  serializer: Serializer,
): EncodedResult {
  if (type.codec === undefined) return result === undefined ? undefined : serializer.encode(result)

  const encoded: unknown = type.codec.encodeResult(result)
  if (encoded === undefined || typeof encoded === 'string' || encoded instanceof Uint8Array) return encoded
  throw new TypeError(`the codec of '${type.operation}' returned a result that is neither bytes nor a string`)
}

/**
 * Decodes a result.
 * @throws {SerializationError} when the bytes are no result.
 */
export function decodeResult<O extends Operation<unknown>>(
  type: OperationType<O>,
  bytes: Uint8Array | undefined,
  serializer: Serializer,
): ResultOf<O> {
  if (type.codec !== undefined) return type.codec.decodeResult(bytes)
  return (bytes === undefined ? undefined : serializer.readObject(bytes)) as ResultOf<O>
}
