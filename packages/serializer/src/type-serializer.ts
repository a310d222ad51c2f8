import type { BufferInput, BufferOutput } from '@copycat/buffer'

/** The methods of a `Serializer` with which a type writes and reads the values that it contains. */
export interface NestedSerializer {
  /** Encodes a value together with its type. With an `output`, it appends the bytes there instead of returning them. */
  writeObject(value: unknown): Uint8Array
  writeObject<O extends BufferOutput>(value: unknown, output: O): O
  /** Encodes a value into bytes of its own, as `Serializer.encode` does. */
  encode(value: unknown): Uint8Array
  /** Decodes a value that {@link writeObject} wrote. `T` is not checked. */
  readObject<T = unknown>(input: Uint8Array, start?: number, end?: number): T
  readObject<T = unknown>(input: BufferInput): T
  /** A deep copy, as if the value had been written and read again. */
  copy<T>(value: T): T
}

/** A class whose instances can be registered. */
export type Type<T = unknown> = abstract new (...args: never[]) => T

/**
 * Writes and reads the instances of one class. Both methods run synchronously and must depend only on their arguments, so that
 * every server writes and reads the same.
 */
export interface TypeSerializer<T> {
  /** Writes `value` to `output`. Use `serializer.writeObject(nested, output)` for nested values. */
  write(value: T, output: BufferOutput, serializer: NestedSerializer): void
  /**
   * Reads the parts in the order of {@link write}. Use `serializer.readObject(input)` for nested values. Unread bytes come from a
   * newer version and are skipped. If an older version has written fewer parts, `input.remaining` is 0 and `readObject(input)`
   * returns undefined.
   */
  read(input: BufferInput, serializer: NestedSerializer): T
}

/** Creates the serializer for a class when the class is registered. Use this for a serializer that works with several classes. */
export type TypeSerializerFactory<T> = (type: Type<T>) => TypeSerializer<T>

/**
 * A class that writes and reads itself. `readObject` is called on an instance that was created by `new` without arguments or by a
 * factory, or taken from a pool. For bytes that are missing or were added, see {@link TypeSerializer.read}.
 */
export interface Serializable {
  /** Writes this object's fields. Use `serializer.writeObject(value, output)` for nested values. */
  writeObject(output: BufferOutput, serializer: NestedSerializer): void
  /** Reads the fields into this object, in the order in which {@link writeObject} wrote them. */
  readObject(input: BufferInput, serializer: NestedSerializer): void
}

/** A pool of instances, for example a `ReferencePool`. */
export interface TypePool<T> {
  /** Returns an instance. The caller has its only reference. */
  acquire(): T
}

/** Options for the registration of a class. Use the same ones on every client and server. */
export interface TypeOptions<T = unknown> {
  /** 0 to 65535 without 128 to 255. The bytes contain it, so it must never change. */
  readonly id?: number
  /**
   * The name in the bytes if there is no id. Set it if a minifier renames classes.
   * @default the name of the class
   */
  readonly name?: string
  /**
   * Writes and reads the instances.
   * @default the class's own `writeObject` and `readObject`, or else its fields
   */
  readonly serializer?: TypeSerializer<T> | TypeSerializerFactory<T>
  /**
   * Creates the instance into which the fields are read. Not allowed with {@link serializer}, which creates its own instances.
   * @default `new` without arguments for a class with `readObject`; for others, an object without running a constructor
   */
  readonly factory?: () => T
  /**
   * The pool for the instances into which the fields are read. An instance returns to the pool if reading fails. Not allowed with
   * {@link serializer}.
   * @default the static field `pool` of a class with `acquire` and `release`
   */
  readonly pool?: TypePool<T>
  /**
   * The fields that are written and read. Other fields, which a newer version may have added, are skipped. Missing fields are
   * undefined. Only for a class that is written by its fields.
   * @default all own enumerable fields
   */
  readonly fields?: readonly string[]
}
