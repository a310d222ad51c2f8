import { inspect } from 'node:util'
import { escapeControls, parseExactJson, truncateValue } from '@copycat/utils/internal'
import { ExitCode } from './exit-code.ts'
import { CommandFailure } from './failure.ts'

/**
 * Parses a key or value from the command line: a string, or JSON with `--parse`.
 * @throws {CommandFailure} for invalid JSON.
 */
export function parseValue(text: string, isJson: boolean | undefined): unknown {
  if (isJson !== true) return text

  try {
    return parseExactJson(text)
  } catch (error) {
    if (error instanceof RangeError) throw new CommandFailure(error.message, ExitCode.usage)
    throw new CommandFailure(`${text} is not JSON: strings need quotes, as in '"blue"'.`, ExitCode.usage, { cause: error })
  }
}

/** Formats a stored value for display. Strings are printed without quotes, and with control characters escaped. */
export function valueText(value: unknown): string {
  return typeof value === 'string'
    ? escapeControls(value)
    : inspect(truncateValue(value), { depth: Infinity, maxArrayLength: Infinity, maxStringLength: Infinity })
}

/** Formats any stored value as JSON. Bigints, `NaN` and infinities become strings, maps and sets arrays, and bytes Base64. */
export function jsonText(value: unknown, indentation?: number): string {
  return JSON.stringify(truncateValue(value), (_, nested: unknown) => toJsonValue(nested), indentation) ?? 'null'
}

function toJsonValue(value: unknown): unknown {
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) return String(value)
  if (value instanceof Map || value instanceof Set) return [...value]
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64')
  return value
}
