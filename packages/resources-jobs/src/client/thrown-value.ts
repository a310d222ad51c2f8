import { utf8Length } from '@copycat/buffer'
import { formatValue, isError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import { decodeError, encodeError, maxCauses } from '../formats/stored-error.ts'
import { titleOf } from '../job-search.ts'
import type { JobError } from '../job-types.ts'
import { withoutOwnFrames } from './own-frames.ts'

/** Maximum characters kept of an error's `name` and `code`. */
const maxNameLength = 100

/** Bounds the recursion through `SuppressedError`s, of which each failed disposal adds one. */
const maxSuppressed = 1_000

/** What a handler has thrown, as a stored error of at most 4 KiB. Never throws. */
export function storedErrorOf(thrown: unknown): string {
  try {
    for (let length = 3_000; length > 50; length = Math.floor(length * 0.7)) {
      const stored = encodeError(plainErrorOf(thrown, length, 0))
      if (utf8Length(stored) <= limits.errorBytes) return stored
    }
    return encodeError(plainErrorOf(thrown, 100, maxCauses))
  } catch {
    // A getter or proxy trap of the thrown value has itself thrown.
    return encodeError({ name: 'Error', message: 'the handler threw a value that cannot be read' })
  }
}

export function messageOf(thrown: unknown): string {
  return decodeError(storedErrorOf(thrown)).message
}

/** Whether this is an `UnrecoverableError`, perhaps combined with the errors of failed disposals. */
export function isUnrecoverable(thrown: unknown): boolean {
  return errorsIn(thrown).some((error) => error instanceof UnrecoverableError)
}

/** The errors in nested `SuppressedError`s, in the order in which they were thrown. Any other value stands for itself. */
function errorsIn(thrown: unknown, seen: Set<unknown> = new Set()): unknown[] {
  if (!isSuppressedError(thrown)) return [thrown]
  if (seen.has(thrown) || seen.size === maxSuppressed) return []

  seen.add(thrown)
  return [...errorsIn(thrown.suppressed, seen), ...errorsIn(thrown.error, seen)]
}

/** Goes by the name, because compilers that rewrite `using` have a class of their own. */
export function isSuppressedError(thrown: unknown): thrown is { readonly error: unknown; readonly suppressed: unknown } {
  return isError(thrown) && 'suppressed' in thrown && thrown.name === 'SuppressedError'
}

/** Prepares a thrown value for logging. Anything but an `Error` is truncated, because it may be untrusted job data. */
export function logDetailsOf(thrown: unknown): unknown {
  return thrown instanceof Error ? thrown : formatValue(thrown, limits.errorBytes)
}

/** @param length maximum characters of the message, and of the stack. Causes get half as many. */
function plainErrorOf(thrown: unknown, length: number, depth: number): JobError {
  // Errors of another realm, such as those of Node.js under Jest, are no instances of our `Error`.
  const { name, message, code, stack, cause, errors } = Object(thrown) as Record<string, unknown>
  if (typeof message !== 'string')
    return { name: 'Error', message: typeof thrown === 'string' ? cut(thrown, length) : cut(formatValue(thrown, length), length) }

  if (isSuppressedError(thrown)) return plainSuppressedError(thrown, length, depth)

  // An `AggregateError`, as from a refused connection, often has an empty message. Use its first error as the cause.
  const inner: unknown = cause ?? (Array.isArray(errors) ? errors[0] : undefined)
  return {
    name: typeof name === 'string' && name !== '' ? cut(name, maxNameLength) : 'Error',
    message: cut(message, length),
    ...((typeof code === 'string' || typeof code === 'number') && { code: cut(String(code), maxNameLength) }),
    // The stack begins with the message. Shorten the message there, so that truncating the stack keeps the frames.
    ...(typeof stack === 'string' && {
      stack: cut(withoutOwnFrames(stack.replace(message, () => cut(message, length / 10))), length),
    }),
    ...(inner !== undefined && depth < maxCauses && { cause: plainErrorOf(inner, depth === 0 ? length / 2 : length, depth + 1) }),
  }
}

/** Its own message says nothing, and lists and searches show only that, so it gets those of the errors in it. */
function plainSuppressedError(thrown: { error: unknown; suppressed: unknown }, length: number, depth: number): JobError {
  const titles = errorsIn(thrown).map((error) => titleOf(plainErrorOf(error, length / 2, maxCauses)))
  return {
    name: 'SuppressedError',
    message: cut(titles.join(', followed by '), length),
    ...(depth < maxCauses && {
      suppressed: plainErrorOf(thrown.suppressed, length / 2, depth + 1),
      cause: plainErrorOf(thrown.error, length / 2, depth + 1),
    }),
  }
}

/** Shortens a text, and makes it well-formed. */
export function cut(text: string, length: number): string {
  return (text.length > length ? `${text.slice(0, length)}…` : text).replace(/\p{Surrogate}/gu, '\ufffd')
}
