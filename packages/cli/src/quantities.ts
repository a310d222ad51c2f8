export { bytesText } from '@copycat/utils/internal'

const timeUnits: readonly (readonly [string, number])[] = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
]

/** A time in milliseconds for display, in its largest unit: `3 min`. */
export function durationText(milliseconds: number): string {
  const [unit, size] = timeUnits.find(([, each]) => milliseconds >= each) ?? ['ms', 1]
  return `${Math.floor(milliseconds / size)} ${unit}`
}

/** A time in milliseconds without rounding, as a setting must be shown. It reads like `interval` of the console's page. */
export function intervalText(milliseconds: number): string {
  const [unit, size] = timeUnits.find(([, each]) => milliseconds % each === 0) ?? ['s', 1_000]
  const count = milliseconds / size
  if (unit === 's') return `${count} s`

  const days = count === 1 ? 'day' : 'days'
  return `${count.toLocaleString('en')} ${unit === 'd' ? days : unit}`
}

/** `1 member`, `2 members`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** Formats a time in UTC, without fractions of a second. */
export function timeText(time: number): string {
  return `${new Date(time).toISOString().slice(0, 19)}Z`
}
