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

/** `1 member`, `2 members`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** Formats a time in UTC, without fractions of a second. */
export function timeText(time: number): string {
  return `${new Date(time).toISOString().slice(0, 19)}Z`
}
