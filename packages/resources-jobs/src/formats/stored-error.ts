// An error is stored as one text: its name, a line break, and its other fields as JSON. So a server can drop all but the name
// without parsing what a client has sent.

import type { JobError } from '../job-types.ts'

/** Maximum characters of an error's name that a queue stores while it is over quota. */
// Decides replicated state.
const maxShortName = 32

/** An error has at most so many causes. */
export const maxCauses = 4

export function encodeError({ name, ...fields }: JobError): string {
  return `${name.replaceAll('\n', ' ')}\n${JSON.stringify(fields)}`
}

/** The stored error without anything but its name. */
export function withNameOnly(stored: string): string {
  const end = stored.indexOf('\n')
  // Rebuild the name from its characters: in V8, a sliced string would keep the whole original string in memory.
  return Array.from(stored.slice(0, Math.min(end < 0 ? stored.length : end, maxShortName)).replace(/\p{Surrogate}/u, '')).join('')
}

/** Decodes a stored error. Any client with write permission can store any text, so this validates the fields and never throws. */
export function decodeError(stored: string): JobError {
  const end = stored.indexOf('\n')
  if (end < 0) return { name: stored, message: '' }

  const name = stored.slice(0, end)
  try {
    return { ...checked(JSON.parse(stored.slice(end + 1)), 0), name }
  } catch {
    return { name, message: stored.slice(end + 1) }
  }
}

/** Reads the stored error of a step, which is JSON. Like {@link decodeError}, it never throws. */
export function parseError(json: string): JobError {
  try {
    const value: unknown = JSON.parse(json)
    return checked(typeof value === 'object' ? value : { message: json }, 0)
  } catch {
    return { name: 'Error', message: json }
  }
}

function checked(value: unknown, depth: number): JobError {
  const {
    name,
    message,
    code,
    stack,
    error,
    suppressed,
    cause = suppressed === undefined ? undefined : error,
  } = Object(value) as Record<string, unknown>
  return {
    name: typeof name === 'string' ? name : 'Error',
    message: typeof message === 'string' ? message : '',
    ...(typeof code === 'string' && { code }),
    ...(typeof stack === 'string' && { stack }),
    ...(cause !== undefined && depth < maxCauses && { cause: checked(cause, depth + 1) }),
    ...(suppressed !== undefined && depth < maxCauses && { suppressed: checked(suppressed, depth + 1) }),
  }
}
