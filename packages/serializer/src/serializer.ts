import { type InstanceTest, messageOf, shareClass } from '@copycat/utils'
import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'
import type { BuiltinType } from './builtin-type.ts'
import { RegistrationError, SerializationError } from './errors.ts'
import { resolveSerializerOptions } from './options.ts'
import type { SerializerOptions } from './options.ts'
import { TypeRegistry } from './type-registry.ts'
import type { TypeResolver } from './type-resolver.ts'
import type { Type, TypeOptions, TypeSerializer, TypeSerializerFactory } from './type-serializer.ts'
import { ValueReader } from './value-reader.ts'
import { ValueWriter } from './value-writer.ts'

/**
 * Converts typed values to bytes and back. The same value always gives the same bytes. The order of an object's fields and of a
 * collection's entries is a part of the value. Types are registered for one serializer, not for the process.
 *
 * Primitives, arrays, plain objects, `Map`, `Set`, typed arrays, `DataView`, `ArrayBuffer`, `Date`, Temporal's types, `RegExp`,
 * `URL` and the built-in errors need no registration. Some details don't survive a round trip:
 * - Symbol keys, named properties of arrays, error stacks and a `RegExp`'s `lastIndex` are dropped. So are non-enumerable fields,
 *   except on errors.
 * - Getters become plain values, and objects without a prototype become ordinary objects.
 * - A `Uint8Array` is read as a `Buffer` in Node.js, and a `Buffer` as a `Uint8Array` in browsers.
 * - A 64-bit integer from another MessagePack library is read as a `bigint`, however small it is.
 *
 * Values that could block the reader for seconds are rejected: regular expressions with the `v` flag or more than 8,192
 * characters, URLs with overlong host names, and maps or sets whose keys were crafted to collide.
 *
 * @example
 * ```ts
 * class Point {
 *   x = 0
 *   y = 0
 * }
 *
 * const serializer = new Serializer().register(Point, 1000)
 * const bytes = serializer.writeObject(new Point())
 * const point = serializer.readObject<Point>(bytes)
 * ```
 */
export class Serializer {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'Serializer')

  readonly #registry = new TypeRegistry()
  readonly #writer: ValueWriter
  readonly #reader: ValueReader

  /** @throws {ConfigurationError} */
  constructor(options?: SerializerOptions) {
    const resolved = resolveSerializerOptions(options)
    this.#writer = new ValueWriter(this, this.#registry, resolved)
    this.#reader = new ValueReader(this, this.#registry, resolved)
    this.resolve(...resolved.resolvers)
  }

  /**
   * Registers a class, so that its instances can be written and read. Register it in the same way on every client and server. An
   * instance is written by the `typeSerializer`, or else by the class's own `writeObject` and `readObject`, or else by its own
   * enumerable fields. In the last case, the constructor does not run when an instance is read. Options from `serializeWith`
   * apply unless they are given here.
   *
   * Only the class itself can read its `#private` fields, so such a class needs `writeObject` and `readObject`, or a
   * `typeSerializer`. It is rejected otherwise, but the check cannot see private fields that were compiled for a target before
   * ES2022.
   * @param id 0 to 65535 excluding 128 to 255. The bytes contain it, so it must never change. A class without an id is written by
   * its name. This needs more bytes, and a minifier must not change the name.
   * @throws {RegistrationError} if the class, the id or the name is already registered, the id is reserved, the class is built
   * in, or its contents would be lost. Subclasses must be registered separately.
   */
  register<T>(type: Type<T>, id?: number): this
  register<T>(type: Type<T>, typeSerializer: TypeSerializer<T> | TypeSerializerFactory<T>, id?: number): this
  register<T>(type: Type<T>, options: TypeOptions<T>): this
  register<T>(
    type: Type<T>,
    second?: number | TypeSerializer<T> | TypeSerializerFactory<T> | TypeOptions<T>,
    third?: number,
  ): this {
    this.#registry.add(type, typeOptions(second, third))
    return this
  }

  /**
   * Registers the types of the resolvers, in order.
   * @throws {RegistrationError} if a class, an id or a name is already registered.
   */
  resolve(...resolvers: readonly TypeResolver[]): this {
    for (const resolver of resolvers) resolver.resolve(this)
    return this
  }

  /**
   * Returns the bytes of `value`. They are a view of memory that other results share, so do not write to them or transfer them.
   * With `output`, it writes the bytes there and returns `output`.
   * @throws {SerializationError} if the value cannot be written: a function, a symbol, an instance of a class that is not
   * registered, or a value that is
   * too large, nested too deeply or (without `keepReferences`) contains itself.
   */
  writeObject(value: unknown): Uint8Array
  writeObject<O extends BufferOutput>(value: unknown, output: O): O
  writeObject(value: unknown, output?: BufferOutput): Uint8Array | BufferOutput {
    if (output === undefined) return this.encode(value)

    let bytes: Uint8Array
    try {
      bytes = this.#writer.encodeFor(value, output)
    } catch (error) {
      throw asSerializationError(error)
    }
    return output.writeBytes(bytes)
  }

  /**
   * Like {@link writeObject}, for the fields of an operation. An object that occurs twice is written twice, even with
   * `keepReferences`, because `readOperation` rejects references.
   * @throws {SerializationError}
   */
  writeOperation(value: unknown, output: BufferOutput): void {
    let bytes: Uint8Array
    try {
      bytes = this.#writer.encodeOperation(value)
    } catch (error) {
      throw asSerializationError(error)
    }
    output.writeBytes(bytes)
  }

  /** Like {@link writeObject} without an output. */
  encode(value: unknown): Uint8Array {
    try {
      return this.#writer.encode(value, false)
    } catch (error) {
      throw asSerializationError(error)
    }
  }

  /**
   * Like {@link encode}, but it also accepts objects of classes that are not registered, as `JSON.stringify` does. Such an object
   * is written as what its `toJSON` returns, or else as a plain object with its own enumerable fields, without functions. So is a
   * plain object with a `toJSON`. Values that {@link encode} accepts keep their types and their bytes. An error is written as
   * the built-in class that it extends, with its name and message.
   * @throws {SerializationError} as {@link writeObject}; for a promise; for an object without `toJSON` that has no fields, has
   * private ones, or extends a built-in class such as `Map`.
   */
  encodeLenient(value: unknown): Uint8Array {
    try {
      return this.#writer.encodeLenient(value)
    } catch (error) {
      throw asSerializationError(error)
    }
  }

  /**
   * Like {@link encode}, or {@link encodeLenient}, but returns a string with one character for each byte. Resources send values
   * in this form, because large arrays cause full garbage collections, whereas short-lived strings don't.
   * @throws {SerializationError}
   * @experimental
   */
  encodeAsText(value: unknown, isLenient: boolean = false): string {
    // A subclass may change the bytes, for example to encrypt them.
    if (isLenient && this.encodeLenient !== Serializer.prototype.encodeLenient) return latin1FromBytes(this.encodeLenient(value))
    if (!isLenient && this.encode !== Serializer.prototype.encode) return latin1FromBytes(this.encode(value))

    try {
      return latin1FromBytes(isLenient ? this.#writer.encodeLenient(value, true) : this.#writer.encode(value, true))
    } catch (error) {
      throw asSerializationError(error)
    }
  }

  /**
   * Reads a value. A Uint8Array must contain exactly one value from `start` (default 0) to `end` (default its length). From a
   * {@link BufferInput}, it reads the next value and moves the position after it. The result does not refer to the input.
   * @throws {SerializationError} if the bytes are not a value of a type that this serializer knows. The position of an input has
   * then not moved.
   */
  readObject<T = unknown>(input: Uint8Array, start?: number, end?: number): T
  readObject<T = unknown>(input: BufferInput): T
  readObject<T = unknown>(input: Uint8Array | BufferInput, start = 0, end?: number): T {
    if ('readView' in input) return this.#reader.readFrom(input) as T

    const last = end ?? input.length
    if (!(start >= 0 && start <= last && last <= input.length)) {
      throw new SerializationError(`the range ${start} to ${last} is not within ${input.length} bytes`)
    }

    return this.#reader.read(input, start, last, true) as T
  }

  /**
   * Like {@link readObject}, for what every server of a cluster must read identically and quickly: the operations of clients. It
   * rejects errors, regular expressions and URLs, because the engine interprets their text. It also rejects references
   * and values with more than 100,000 parts, so that the work for an operation is bounded by its size.
   * @throws {SerializationError}
   */
  readOperation<T = unknown>(bytes: Uint8Array, start: number, end: number): T {
    return this.#reader.readOperation(bytes, start, end) as T
  }

  /** Creates a deep copy by writing and reading the value. Another server would get the same. */
  copy<T>(value: T): T {
    return this.readObject<T>(this.encode(value))
  }

  /**
   * A view of this serializer for a cluster, whose members may still run an earlier release. It writes only the types that they
   * all can read, and reads only those in operations. Revision 1 treats Temporal's types, `Float16Array` and `SuppressedError`
   * like any class that isn't registered.
   * @param revisionOf returns the revision of Copycat that is active now.
   * @experimental
   */
  atRevision(revisionOf: () => number): Serializer {
    const limit =
      (method: 'writeObject' | 'writeOperation' | 'encode' | 'encodeLenient' | 'encodeAsText' | 'readOperation' | 'copy') =>
      (...values: unknown[]): unknown => {
        const outer = this.#writer.revision
        this.#writer.revision = this.#reader.revision = revisionOf()
        try {
          return Reflect.apply(this[method], this, values)
        } finally {
          this.#writer.revision = this.#reader.revision = outer
        }
      }

    // The calls go to this object, so that both share their classes, and so that the methods of a subclass still apply.
    const view: Record<keyof Serializer, unknown> = {
      writeObject: limit('writeObject'),
      writeOperation: limit('writeOperation'),
      encode: limit('encode'),
      encodeLenient: limit('encodeLenient'),
      encodeAsText: limit('encodeAsText'),
      readOperation: limit('readOperation'),
      copy: limit('copy'),
      readObject: this.readObject.bind(this),
      register: this.register.bind(this),
      resolve: this.resolve.bind(this),
      addBuiltins: this.addBuiltins.bind(this),
      atRevision: this.atRevision.bind(this),
    }
    return Object.setPrototypeOf(view, Object.getPrototypeOf(this) as object) as Serializer
  }

  /** Only for the resolvers of this package. */
  addBuiltins(types: readonly BuiltinType[]): void {
    this.#registry.addBuiltins(types)
  }
}

function asSerializationError(error: unknown): SerializationError {
  if (error instanceof SerializationError) return error
  return new SerializationError(`cannot serialize: ${messageOf(error)}`, error)
}

function typeOptions<T>(
  second: number | TypeSerializer<T> | TypeSerializerFactory<T> | TypeOptions<T> | undefined,
  id: number | undefined,
): TypeOptions {
  if (
    second !== undefined
    && typeof second !== 'number'
    && typeof second !== 'function'
    && (typeof second !== 'object' || second === null)
  ) {
    throw new RegistrationError(`register a class with an id, a TypeSerializer or options, not with ${String(second)}`)
  }

  if (second === undefined) return {}
  if (typeof second === 'number') return { id: second }

  const isSerializer = typeof second === 'function' || 'write' in second || 'read' in second
  return isSerializer ? ({ serializer: second, ...(id !== undefined && { id }) } as TypeOptions) : (second as TypeOptions)
}
