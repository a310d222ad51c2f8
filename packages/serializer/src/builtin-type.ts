/**
 * Describes a built-in JavaScript class: its type id, and how an instance is split into serializable parts and rebuilt from them.
 */
export interface BuiltinType {
  readonly id: number
  readonly prototypes: readonly object[]
  /** Identifies a type of Temporal, such as `Instant`, in place of {@link prototypes}. */
  readonly temporalType?: string
  /** The revision of Copycat from which all members of a cluster can read the type. Absent if they always could. */
  readonly since?: number
  /** Approximate memory of an instance in bytes, in addition to that of its parts. */
  readonly cost: number
  /** Adds the parts of `value` to `parts`, which starts with the id. A part may be any value. */
  takeApart(value: never, parts: unknown[]): void
  /**
   * Refuses parts that would cost {@link make} too much CPU time. Writer and reader both call it, so what was written can be
   * read.
   * @returns bytes of memory that the instance needs in addition to {@link cost}.
   * @throws {SerializationError}
   */
  check?(parts: readonly unknown[]): number
  /**
   * For collections with unique keys: the stride of the keys among the parts, starting right after the id (2 for a Map, 1 for a
   * Set).
   */
  readonly keyStep?: number
  /**
   * Creates an instance. If the type has {@link fill}, `make` must not use parts that can be objects: they are not fully decoded
   * yet.
   */
  make(parts: readonly unknown[]): object
  /**
   * Adds the contents to an instance from {@link make}. A separate step, because the contents may refer to the instance itself.
   */
  fill?(instance: never, parts: readonly unknown[]): void
}
