import { type DefinedResource, type DefinedResourceType, defineResource, table } from '@copycat/define-resource'

/** The accounts of the vault, and the money that each has at first. */
export const accounts: readonly string[] = ['a', 'b', 'c']
const initialMoney = 10

/** The largest amount that both releases transfer. */
export const safeAmount = 4

/** A place in the vault's history. Each run of a handler draws another token, so a place that never came about is recognised. */
export interface Head {
  readonly number: number
  readonly token: number
}

/** A transfer that has taken effect. */
export interface Booking extends Head {
  readonly id: string
  /** The token of the booking before. */
  readonly before: number
}

/** The money of an account. The answer names the release that gave it, so it differs between them in every state. */
export interface Balance {
  readonly money: number
  readonly release: 1 | 2
}

export interface Transfer {
  readonly id: string
  readonly from: string
  readonly to: string
  readonly amount: number
  /** If above 0, the money is held for this many milliseconds, and a timer then pays it out. */
  readonly hold: number
}

/**
 * A defined resource whose handlers are not deterministic, and differ between releases. They check the state they run on, and
 * fail with `BROKEN` if it cannot be the result of any history.
 * @param nextToken returns a number that no run of a handler has had.
 */
export function defineVault(release: 1 | 2, nextToken: () => number): VaultType {
  const maxAmount = release === 1 ? 6 : safeAmount
  return defineResource({
    name: 'vault',
    state: {
      head: { number: 0, token: 0 },
      money: Object.fromEntries(accounts.map((name) => [name, initialMoney])),
      bookings: table<Booking>(),
      holds: table<{ to: string; amount: number }>(),
    },
    errors: ['REFUSED', 'BROKEN', 'MOVED'],
    timers: {
      pay(c, id) {
        const { to, amount } = c.state.holds.get(id) ?? c.fail('BROKEN', `the hold ${id} is paid out twice`)
        c.state.holds.delete(id)
        c.state.money[to]! += amount
      },
    },
    commands: {
      transfer(c, { id, from, to, amount, hold }: Transfer): Booking {
        const { head, money, bookings, holds } = c.state
        const sum = [...Object.values(money), ...Array.from(holds.entries(), ([, held]) => held.amount)].reduce((a, b) => a + b)
        if (sum !== accounts.length * initialMoney || bookings.size !== head.number || bookings.has(id))
          c.fail('BROKEN', `${id} finds a sum of ${sum}, and ${bookings.size} bookings at number ${head.number}`)
        if (amount > Math.min(maxAmount, money[from]!)) c.fail('REFUSED', 'too much', head)
        money[from]! -= amount

        if (hold === 0) money[to]! += amount
        else {
          holds.set(id, { to, amount })
          c.timers.pay.set(id, { after: hold, orSessionEnd: true })
        }

        const booking = { id, number: head.number + 1, token: nextToken(), before: head.token }
        bookings.set(id, booking)
        c.state.head = { number: booking.number, token: booking.token }
        return booking
      },
    },
    queries: {
      head: (c): Head => c.state.head,
      booking: (c, id: string): Booking | undefined => c.state.bookings.get(id),
      holds: (c): string[] => Array.from(c.state.holds.entries(), ([id]) => id),
      balance: (c, account: string): Balance => ({ money: c.state.money[account]!, release }),
      tokenAt(c, number: number): number {
        const { head } = c.state
        return head.number === number ? head.token : c.fail('MOVED', `the head is at ${head.number}, and not at ${number}`)
      },
    },
  })
}

interface Commands {
  transfer(c: never, transfer: Transfer): Booking
}

interface Queries {
  head(c: never): Head
  booking(c: never, id: string): Booking | undefined
  holds(c: never): string[]
  balance(c: never, account: string): Balance
  tokenAt(c: never, number: number): number
}

export type Vault = DefinedResource<Commands, Queries, object, object>
export type VaultType = DefinedResourceType<Vault, 'REFUSED' | 'BROKEN' | 'MOVED'>
