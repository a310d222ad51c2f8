/**
 * What is known of a whole number that the system under test assigns, larger each time: a version, a fencing token or an epoch.
 * After an operation of unknown outcome only a lower bound is known, until an output shows this number or a later one.
 */
export interface Increasing {
  /** The number itself when it is known exactly, otherwise the smallest possible number. */
  readonly least: number
  readonly isExact: boolean
  /** Numbers above `least` that are ruled out, ascending. Empty when the number is known exactly. */
  readonly not: readonly number[]
}

export function exactly(least: number): Increasing {
  return { least, isExact: true, not: [] }
}

/** No number was assigned yet. The first one may be 0. */
export const none: Increasing = exactly(-1)

/** The next number, when no output shows it. */
export function someAbove(number: Increasing): Increasing {
  return { least: number.least + 1, isExact: false, not: [] }
}

/** The next number, when an output shows that it is `assigned`. Undefined when this is not larger than the previous number. */
export function assign(number: Increasing, assigned: number): Increasing | undefined {
  return assigned > number.least ? exactly(assigned) : undefined
}

/** What is known after an output shows that the number is `value`. Undefined when that is impossible. */
export function narrowTo(number: Increasing, value: number): Increasing | undefined {
  if (number.isExact) return number.least === value ? number : undefined
  return value < number.least || number.not.includes(value) ? undefined : exactly(value)
}

/** What is known after an output shows that the number is not `value`. Undefined when that is impossible. */
export function exclude(number: Increasing, value: number): Increasing | undefined {
  if (number.isExact) return number.least === value ? undefined : number
  if (value < number.least || number.not.includes(value)) return number

  let least = number.least
  const not = [...number.not, value].sort((a, b) => a - b)
  while (not[0] === least) {
    not.shift()
    least++
  }

  return { least, isExact: false, not }
}

/** What is known, as text. Different knowledge gives different texts. */
export function increasingText(number: Increasing): string {
  if (number.isExact) return String(number.least)
  return number.not.length === 0 ? `>=${number.least}` : `>=${number.least} but ${number.not.join('/')}`
}
