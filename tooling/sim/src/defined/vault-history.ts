import type { Invariant } from '../simulator/index.ts'
import type { Booking, Head } from './vault.ts'

/**
 * What clients have been told about one vault. The number of a booking is its place in the linearization, so checking needs no
 * search.
 * It checks `defined-single-history`, `defined-no-stale-reads` and `defined-exactly-once`.
 */
export class VaultHistory {
  /** The highest number that any client has been told. */
  told = 0
  private readonly tokens = new Map<number, number>([[0, 0]])
  private readonly numbers = new Map<string, number>()
  private readonly fail: (invariant: Invariant, text: string) => void

  constructor(fail: (invariant: Invariant, text: string) => void) {
    this.fail = fail
  }

  /** @param floor the value of {@link told} when the call began. */
  saw({ number, token }: Head, floor: number, what: string): void {
    const known = this.tokens.get(number) ?? token
    if (known !== token)
      this.fail(
        'defined-single-history',
        `${what} shows the token ${token} at number ${number}, and another call has shown ${known}`,
      )
    if (number < floor)
      this.fail('defined-no-stale-reads', `${what} shows number ${number}, although ${floor} was known before it began`)
    this.tokens.set(number, token)
    this.told = Math.max(this.told, number)
  }

  booked(booking: Booking, floor: number): void {
    const { id, number, before } = booking
    if ((this.numbers.get(id) ?? number) !== number) this.fail('defined-exactly-once', `the transfer ${id} has two numbers`)
    this.numbers.set(id, number)
    this.saw({ number: number - 1, token: before }, floor, `the transfer ${id}`)
    this.saw(booking, floor, `the transfer ${id}`)
  }
}
