/** Ids from here to {@link maxReservedId} belong to this package. */
export const minReservedId = 128
export const maxReservedId = 255
export const maxId = 65_535

/** Ids of the built-in types. The meaning of a published id never changes. */
export const builtinIds = {
  /** A back-reference to an object earlier in the same value. Its content is that object's sequence number. */
  reference: 128,
  map: 129,
  set: 130,
  /** A plain object with a key that msgpackr would alter, encoded as a list of keys and values instead. */
  object: 131,
  error: 133,
  regExp: 134,
  url: 135,
  arrayBuffer: 136,
  dataView: 137,
  int8Array: 138,
  uint8ClampedArray: 139,
  int16Array: 140,
  uint16Array: 141,
  int32Array: 142,
  uint32Array: 143,
  float32Array: 144,
  float64Array: 145,
  bigInt64Array: 146,
  bigUint64Array: 147,
  float16Array: 148,
  suppressedError: 149,
  instant: 150,
  zonedDateTime: 151,
  duration: 152,
  plainDate: 153,
  plainTime: 154,
  plainDateTime: 155,
  plainYearMonth: 156,
  plainMonthDay: 157,
} as const

/** The MessagePack extension type of padding, which may follow a value and has no meaning: see {@link allocationFactor}. */
export const paddingType = 0x50

/**
 * A reader may allocate this many times the size of the input, plus {@link allocationFree} bytes. A value with very many small
 * parts (for example ten thousand empty objects) needs more, so it gets padding. So every value that can be written can also be
 * read.
 */
// Decides replicated state.
export const allocationFactor = 16
// Decides replicated state.
export const allocationFree = 65_536

/**
 * Approximate bytes of memory that each kind of decoded value needs. Writer and reader use the same numbers for the memory
 * budget.
 */
// Decides replicated state.
export const costs = {
  /** An array, a plain object, or the list that a `Mark` (our MessagePack extension) wraps. */
  container: 56,
  slot: 8,
  leaf: 64,
  binary: 256,
  collection: 256,
  error: 2048,
  /** A Unicode property such as `\p{L}` in a regular expression: the engine builds a table for each. */
  unicodeProperty: 16_384,
} as const
