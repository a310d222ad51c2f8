/** A number of used tokens, and the time at which they become available again. A list of slots is sorted by that time. */
export type Slot = readonly [backAt: number, tokens: number]

/** The rule of a limit: at most `max` tokens in any `duration` milliseconds. */
export interface RateRule {
  readonly max: number
  readonly duration: number
}

/** If `max` is larger than this, `backAt` is rounded up to this many steps per window, which bounds the slots of a key. */
// Decides replicated state.
const stepsPerWindow = 100

/** Maximum slots of one key. It is reached only if clients use different `max` or `duration` for the same limit. */
// Decides replicated state.
const maxSlots = 4 * stepsPerWindow

/** The time at which a token becomes available again, if it can be spent until `spentAt`: one window later, maybe rounded up. */
export function backAtOf(spentAt: number, { max, duration }: RateRule): number {
  if (max <= stepsPerWindow) return spentAt + duration

  const step = Math.max(1, Math.floor(duration / stepsPerWindow))
  return Math.ceil((spentAt + duration) / step) * step
}

/** The slots whose tokens are not yet available again at `now`. */
export function slotsInUse(slots: readonly Slot[], now: number): Slot[] {
  return slots.filter(([backAt]) => backAt > now)
}

/** `max` minus the tokens in use in these slots. Negative if another client has used a larger `max`. */
export function remainingOf(slots: readonly Slot[], max: number): number {
  return slots.reduce((remaining, [, tokens]) => remaining - tokens, max)
}

/** The time at which `tokens` of the used tokens are available again. The slots must hold at least that many. */
export function timeOfReturn(slots: readonly Slot[], tokens: number): number {
  let returned = 0
  const lastNeeded = slots.find(([, count]) => {
    returned += count
    return returned >= tokens
  })
  return lastNeeded![0]
}

/** The time at which all tokens are available again; 0 if none is in use. */
export function expiryOf(slots: readonly Slot[]): number {
  return slots.at(-1)?.[0] ?? 0
}

/** Returns a copy of the slots in which `tokens` more tokens are in use until `backAt`. */
export function withTokens(slots: readonly Slot[], backAt: number, tokens: number): Slot[] {
  const [, before = 0] = slots.find(([time]) => time === backAt) ?? []
  const all: Slot[] = [...slots.filter(([time]) => time !== backAt), [backAt, before + tokens]]
  all.sort(([a], [b]) => a - b)

  // Merge the earliest slot into the second. Its tokens become available later than necessary, which cannot exceed the limit.
  if (all.length > maxSlots) {
    const [, firstTokens] = all[0]!
    const [secondBackAt, secondTokens] = all[1]!
    all.splice(0, 2, [secondBackAt, firstTokens + secondTokens])
  }
  return all
}
