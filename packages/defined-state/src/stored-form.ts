import { Serializer } from '@copycat/serializer'
import { decodeExactly, encodeExactly, UnstorableValueError } from '@copycat/state-machine/internal'
import type { SessionId } from '@copycat/utils'
import { opaqueBytes, opaqueText } from '@copycat/protocol/codecs'

// The state of a defined resource is one sorted map of encoded values, so a member needs no definition to apply writes, hash the
// state or take a snapshot. A field has its name as its key. Names begin with a letter or `_`, unlike our own keys.

/** Encodes plain data, and knows none of the application's classes. */
export const serializer: Serializer = /* @__PURE__ */ new Serializer()

/** Encodes plain data as a string with one character for each byte. */
export function encodeValue(value: unknown): string {
  return serializer.encodeAsText(value)
}

/** Decodes the result of {@link encodeValue}. Each call returns new objects. */
export function decodeValue(stored: string): unknown {
  return serializer.readObject(opaqueBytes(stored))
}

/**
 * Encodes a field or row. Unlike {@link encodeValue}, it keeps all that a later handler could observe, such as a null prototype.
 * @param pathOf returns what an error message calls the value.
 * @throws {TypeError} if the value would not behave the same after decoding.
 */
export function encodeState(value: unknown, pathOf: () => string): string {
  if (typeof value !== 'object' || value === null) return encodeValue(value)
  try {
    return opaqueText(encodeExactly(value, ''))
  } catch (error) {
    if (!(error instanceof UnstorableValueError)) throw error
    throw new TypeError(`${pathOf()}${error.path} cannot be stored: ${error.reason}`, { cause: error })
  }
}

/** Decodes a field or row. Each call returns new objects. */
export function decodeState(stored: string): unknown {
  return decodeExactly(opaqueBytes(stored))
}

/** The key of the version of the definition that the state has. A resource lacks it while it is being restored. */
// Decides replicated state.
export const versionKey = '\x03'

/** The key that exists while the migration to the stored version is unfinished. It holds the key of the next row. */
// Decides replicated state.
export const cursorKey = '\x03cursor'

/** The key of the last id that a handler has made. */
// Decides replicated state.
export const lastIdKey = '\x03id'

/** All keys from this one on belong to fields and tables, or are marks about them. */
// Decides replicated state.
export const firstFieldKey = '\x04'

// A mark says everything in its key, and its value is null. So releases up to 0.12.0 take it for an empty field that the
// definition lacks, which they ignore, and restore from a backup.

/** The prefix of the mark with a hash of the fields that the definition had at the last command. 0.12.0 wrote none. */
// Decides replicated state.
export const declaredPrefix = '\x04'

/** The prefix of the mark with the key of a stored field, or of a table's row count, that a command has run without. */
// Decides replicated state.
export const removedPrefix = '\x05'

/** The mark of a resource that was restored from a backup without marks. Its definition may have had any edit since. */
// Decides replicated state.
export const unmarkedBackupKey = '\x06'

/** All keys from this one on belong to fields and tables. */
export const afterMarksKey = '\x07'

/** The value of every mark. */
export const markValue: string = /* @__PURE__ */ encodeValue(null)

/** The key under which a row of a table is stored. */
// Decides replicated state.
export function rowKey(table: string, key: string): string {
  return `${table}\0${key}`
}

/** The key of a table's number of rows. It comes directly after the rows. */
// Decides replicated state.
export function rowCountKey(table: string): string {
  return `${table}\x01`
}

/** The field or table to which a key belongs. */
export function fieldOf(key: string): string {
  const [name] = key.split('\0', 1) as [string]
  return name.endsWith(rowCountKey('')) ? name.slice(0, -1) : name
}

/** The key that exists while a timer is set. `onSessionEnd` is the timer with the name `''`, and the session as its key. */
// Decides replicated state.
export function timerKey(name: string, key: string): string {
  return `\x01${name}\0${key}`
}

/** The timer that runs the next slice of a migration. Calls and other timers wait for it. */
// Decides replicated state.
export const nextSliceKey: string = /* @__PURE__ */ timerKey('.migration', 'next')

/** The timer that retries a slice which has thrown. Calls try the slice too, so that they get its error or find it fixed. */
// Decides replicated state.
export const failedSliceKey: string = /* @__PURE__ */ timerKey('.migration', 'failed')

/** At most one of these timers is set. */
export const migrationTimerKeys: readonly string[] = [nextSliceKey, failedSliceKey]

/** Whether {@link timerKey} made this key. */
export function isTimerKey(key: string): boolean {
  return key.startsWith('\x01')
}

/** The arguments of {@link timerKey}. */
export function timerOf(key: string): { readonly name: string; readonly key: string } {
  const end = key.indexOf('\0')
  return { name: key.slice(1, end), key: key.slice(end + 1) }
}

/** The prefix of {@link sessionKey}. */
// Decides replicated state.
export const sessionPrefix = '\x02'

/** The key that exists if `onSessionEnd` must run for a session. */
export function sessionKey(session: SessionId): string {
  return sessionPrefix + String(session)
}
