import { InvalidArgumentError } from 'commander'

/** Reads the id of a member or a session. */
export function parseId(text: string): number {
  return parseInteger(text, 1)
}

/** Parses a non-negative integer argument: a count, or milliseconds. */
export function parseCount(text: string): number {
  return parseInteger(text, 0)
}

function parseInteger(text: string, least: number): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN
  if (Number.isSafeInteger(value) && value >= least) return value
  throw new InvalidArgumentError(`It must be a whole number of at least ${least}.`)
}

const units: Readonly<Record<string, number>> = { '': 1, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 }

/** Reads a number, which may have a unit of bytes: `2GiB`. */
export function parseAmount(text: string): number {
  const [, digits, unit] = /^(\d+) ?(|KiB|MiB|GiB)$/.exec(text) ?? []
  if (digits !== undefined) return parseCount(String(Number(digits) * units[unit!]!))
  throw new InvalidArgumentError('It must be a whole number, optionally followed by KiB, MiB or GiB.')
}

const timeUnits: Readonly<Record<string, number>> = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 }

/** Reads a duration, such as `7d`, as milliseconds. The unit is required: a bare 7 would select nearly everything. */
export function parseDuration(text: string): number {
  const [, digits, unit] = /^(\d+) ?(ms|s|min|h|d)$/.exec(text) ?? []
  if (digits !== undefined) return parseCount(String(Number(digits) * timeUnits[unit!]!))
  throw new InvalidArgumentError('It must be a whole number followed by ms, s, min, h or d.')
}
