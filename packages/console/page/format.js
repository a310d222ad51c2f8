/** @import { Query, Session, Tone } from './types.ts' */

const numbers = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })

/** @param {number} value */
export const count = (value) => numbers.format(value)

/**
 * `1 job`, `2 jobs`.
 * @param {number} value
 * @param {string} noun
 */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`

/** @param {number} millis */
export function duration(millis) {
  if (millis < 10) return `${Number(Math.max(0, millis).toFixed(1))} ms`
  if (millis < 1_000) return `${Math.round(millis)} ms`
  if (millis < 120_000) return `${Math.round(millis / 1_000)} s`
  if (millis < 7_200_000) return `${Math.round(millis / 60_000)} min`
  if (millis < 172_800_000) return `${Math.round(millis / 3_600_000)} h`
  return `${count(millis / 86_400_000)} days`
}

/** @param {number} millis @returns them without rounding, as a setting must be shown. */
export function interval(millis) {
  if (millis % 86_400_000 === 0) return counted(millis / 86_400_000, 'day')
  if (millis % 3_600_000 === 0) return `${count(millis / 3_600_000)} h`
  return millis % 60_000 === 0 ? `${count(millis / 60_000)} min` : `${millis / 1_000} s`
}

/**
 * `3 min ago` or `in 5 s`. Both times are milliseconds since 1970.
 * @param {number} at
 * @param {number} now
 */
export function relative(at, now) {
  if (Math.abs(at - now) < 1_000) return 'now'
  return at < now ? `${duration(now - at)} ago` : `in ${duration(at - now)}`
}

/** @param {number} at milliseconds since 1970. @returns the local time of day. */
export const clock = (at) => new Date(at).toLocaleTimeString('en-GB')

/** @param {number} at milliseconds since 1970. @returns the local time of day, with the date unless that is today. */
export function dateAndClock(at) {
  const date = new Date(at).toLocaleDateString('sv')
  return date === new Date().toLocaleDateString('sv') ? clock(at) : `${date} ${clock(at)}`
}

/** @param {number} value */
export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB']
  const unit = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10))
  const scaled = value / 1024 ** unit
  return `${scaled.toFixed(scaled < 10 && unit > 0 ? 1 : 0)} ${units[unit]}`
}

/**
 * The quotes mark the name that a client merely claims.
 * @param {Pick<Session, 'name' | 'account' | 'address'>} origin
 */
export function clientOf({ name, account, address }) {
  const proved = account.startsWith('@') ? '' : `client ${account}, `
  return `${name === '' ? 'no name' : JSON.stringify(name)} (${proved}from ${address})`
}

/**
 * A link to a view of this page, such as `#queue?path=%2Fmails&tab=failed`.
 * @param {string} view
 * @param {Query} parameters those that are empty are left out.
 */
export function linkTo(view, parameters) {
  return `#${view}?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== ''))}`
}

/**
 * The states of jobs whose counts stand out when they are not zero.
 * @type {Record<string, Tone>}
 */
export const countTones = { failed: 'bad', retrying: 'warning' }

/**
 * Text in which control characters are escaped, because they are invisible, and some reverse the text that follows.
 * @param {string} text
 */
export const printable = (text) => text.replace(/[\p{Bidi_Control}\u2028\u2029]|[^\P{Cc}\n\t]/gu, escaped)

/**
 * A name that the console sends unchanged, such as a path, with its outer spaces and invisible characters shown.
 * @param {string} name
 */
export function visibleName(name) {
  const isOuter = (/** @type {number} */ at) => at < name.length - name.trimStart().length || at >= name.trimEnd().length
  return printable(
    name.replace(/ /g, (space, at) => (isOuter(at) ? '␣' : space)).replace(/[^\S ]|[\u00ad\u200b\u2060]/g, escaped),
  )
}

/** @param {string} character */
function escaped(character) {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
