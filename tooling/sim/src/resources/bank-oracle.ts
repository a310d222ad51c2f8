import type { Invariant } from '../simulator/index.ts'

/** The slowest rate of a simulated clock. An age by such a clock stands for a longer time. */
const minClockRate = 0.95

/** What one consistent read of the bank has shown. */
export interface Audit {
  /** The sum of all balances. They start at 0, and may be negative. */
  readonly total: number
  /** The counters of transfers and of bookings. Each of these leaves one receipt. */
  readonly transfers: number
  readonly bookings: number
  readonly receipts: number
}

/**
 * Knows what the clients of the bank were told, and judges what they see.
 *
 * It checks `transaction-atomicity`, `transaction-exactly-once`, `no-aborted-reads` and `local-copy-age`.
 */
export class BankOracle {
  /** The receipts of acknowledged transfers, in the order of their times. */
  readonly acknowledged: { readonly receipt: string; readonly at: number }[] = []
  /** Transfers that have begun, and are not known to have had no effect. */
  possible = 0
  private readonly fail: (invariant: Invariant, text: string) => void
  private readonly fates = new Map<string, 'seen' | 'refused'>()

  constructor(fail: (invariant: Invariant, text: string) => void) {
    this.fail = fail
  }

  /** @param acknowledged the number of acknowledged transfers before the audit began. */
  audited({ total, transfers, bookings, receipts }: Audit, acknowledged: number): void {
    if (total !== 0) this.fail('transaction-atomicity', `the balances add up to ${total}, not to 0`)
    if (receipts !== transfers + bookings)
      this.fail('transaction-atomicity', `${transfers} transfers and ${bookings} bookings have left ${receipts} receipts`)
    if (transfers < acknowledged || transfers > this.possible)
      this.fail(
        'transaction-exactly-once',
        `the counter has ${transfers} transfers, but it must have ${acknowledged} to ${this.possible}`,
      )
  }

  /** Each run of a transfer's function writes a receipt of its own. Its fate is told by its client, or by one that sees it. */
  note(receipt: string, fate: 'seen' | 'refused'): void {
    if ((this.fates.get(receipt) ?? fate) !== fate)
      this.fail('no-aborted-reads', `${receipt} was seen, but its client took it for refused`)
    this.fates.set(receipt, fate)
  }

  checkCopy(name: string, copy: { readonly age: number; has(receipt: string): boolean }, now: number): void {
    const complete = now - copy.age / minClockRate
    const missing = this.acknowledged.find(({ receipt, at }) => at < complete && !copy.has(receipt))
    if (missing !== undefined)
      this.fail(
        'local-copy-age',
        `the copy of ${name} is ${copy.age} ms old, but lacks ${missing.receipt} of ${now - missing.at} ms ago`,
      )
  }
}
