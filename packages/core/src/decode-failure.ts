/** A stored key or value that this process cannot decode, for example an object of a class that only a newer release knows. */
export interface DecodeFailure {
  /** Path of the resource that holds the undecodable key or value. */
  readonly path: string
  /**
   * What the value belongs to: its key, the number of an item, the id of a member or the epoch of a leader. Undefined if there is
   * no such thing, or if the key itself is undecodable.
   */
  readonly key: unknown
  /** The bytes that cannot be decoded. They are yours to keep. */
  readonly bytes: Uint8Array
  readonly error: unknown
}

/** Options for everything that reads many values: iterations, watches, listeners and local copies. */
export interface DecodeErrorOptions {
  /**
   * Called in place of each value that this process cannot decode. Later values are delivered as usual.
   * @default iterations and reads of a local copy throw `SerializationError`; listeners log a warning
   */
  readonly onDecodeError?: ((failure: DecodeFailure) => void) | undefined
}
