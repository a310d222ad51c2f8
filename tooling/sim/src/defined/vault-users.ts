import type { Transaction } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'
import { VaultHistory } from './vault-history.ts'
import { accounts, type Booking, defineVault, type Head, safeAmount, type Transfer, type Vault, type VaultType } from './vault.ts'

/** A timer that is this many milliseconds late on a calm cluster counts as lost. */
const maxLateness = 4_000

/** A transaction may run so often on the same state, because its conflicts may also come from changes of the leader. */
const maxRunsOnOneState = 6

const options = { timeout: deadline }

/** The methods of which a round runs a few at once. The more often one is listed, the likelier it is. */
const activities = ['pipeline', 'pipeline', 'pipeline', 'mixed', 'mixed', 'mixed', 'copy', 'copy', 'read'] as const

/** Half of the rounds run one of these as well. They replace none of the others, whose rare races some mutants need. */
const extraActivities = ['withdraw', 'confirm'] as const

/** What one round of a client works on. */
interface Round {
  readonly actor: Actor
  readonly vault: Vault
  readonly marks: DistributedMap<string, number>
  readonly history: VaultHistory
}

/** Clients that use defined resources with pipelined commands, timers and contended transactions. */
export class VaultUsers {
  /** The definition of each release. Clients use the first, which has the same operations. */
  readonly releases: Readonly<Record<1 | 2, VaultType>>
  private readonly calls: Calls
  private readonly histories = new Map<string, VaultHistory>()
  /** The transfers that were rejected with the outcome `not-applied` since a client last looked for them, by vault. */
  private readonly denied = new Map<VaultHistory, string[]>()
  /** When each hold was first seen on a calm cluster. */
  private readonly heldSince = new Map<string, number>()
  private tokens = 0
  private transfers = 0

  constructor(calls: Calls) {
    this.calls = calls
    this.releases = { 1: defineVault(1, () => ++this.tokens), 2: defineVault(2, () => ++this.tokens) }
  }

  async act(actor: Actor): Promise<void> {
    const { calls } = this

    // Most calls go to one vault. With the other, a void entry of one resource can make those of another void.
    const path = actor.random.chance(1, 4) ? '/vault/1' : '/vault/0'
    const [vault, marks] = await Promise.all([
      calls.create(path, this.releases[1], actor),
      calls.create('/marks', DistributedMap<string, number>, actor),
    ])
    if (vault === undefined || marks === undefined) return

    const history = this.histories.get(path) ?? new VaultHistory((invariant, text) => calls.ports.fail(invariant, text))
    this.histories.set(path, history)

    const round = { actor, vault, marks, history }
    const startActivity = (): Promise<void> => {
      const activity = actor.random.pick(activities)
      return this[activity](round)
    }
    const running = Array.from({ length: actor.random.between(1, 4) }, startActivity)
    if (actor.random.chance(1, 2)) running.push(this[actor.random.pick(extraActivities)](round))
    await Promise.all(running)

    if (actor.random.chance(1, 4)) await this.audit(round)
  }

  /** Sends several transfers and a query without waiting, sometimes with pauses so that they are in different frames. */
  private async pipeline(round: Round): Promise<void> {
    const { actor, vault, history } = round
    const sent: Promise<Booking | undefined>[] = []
    for (let left = actor.random.between(1, 5); left > 0; left--) {
      const transfer = this.draw(actor)
      const knownBefore = history.told
      const call = async (): Promise<Booking> => {
        const booking = await vault.transfer(transfer, options)
        history.booked(booking, knownBefore)
        return booking
      }

      sent.push(this.attempt(round, transfer, call))
      if (actor.random.chance(1, 3)) await actor.world.sleep(1)
    }

    const knownBefore = history.told
    const head = await this.calls.attempt('head', actor, () => vault.head(undefined, options))
    if (head !== undefined) history.saw(head, knownBefore, 'a query')

    this.checkSessionOrder(await Promise.all(sent), head)
  }

  /** @param head the answer to a query that was sent after all the transfers. */
  private checkSessionOrder(bookings: readonly (Booking | undefined)[], head: Head | undefined): void {
    let last = 0
    for (const { id, number } of bookings.filter((booking) => booking !== undefined)) {
      if (number <= last)
        this.calls.ports.fail('defined-exactly-once', `the transfer ${id} has overtaken an earlier one of its session`)
      last = number
    }

    if (head !== undefined && head.number < last)
      this.calls.ports.fail('defined-exactly-once', `a query has overtaken the transfer with number ${last}`)
  }

  /** A transfer that the map often rejects, because other clients write the same key. */
  private async mixed(round: Round): Promise<void> {
    const { actor, vault, marks, history } = round
    const transfer = this.draw(actor)
    const knownBefore = history.told

    const readsVault = actor.random.chance(1, 3)
    const call = async (): Promise<{ read: Head | undefined }> =>
      actor.resources.transaction(async (t) => {
        const read = readsVault ? await t.on(vault).head() : undefined
        const count = await t.on(marks).get('hot')

        t.on(marks).set('hot', (count ?? 0) + 1)
        t.on(vault).transfer(transfer)
        t.on(marks).set(transfer.id, 1)
        return { read }
      }, options)

    const committed = await this.attempt(round, transfer, call)
    if (committed === undefined) return

    const found = await this.calls.attempt('lookup', actor, () =>
      Promise.all([vault.booking(transfer.id, options), marks.get(transfer.id, options)]),
    )
    if (found === undefined) return

    const [booking, mark] = found
    if (booking === undefined || mark === undefined)
      return this.calls.ports.fail('defined-exactly-once', `a part of the transaction ${transfer.id} is missing after its commit`)

    history.booked(booking, knownBefore)
    if (committed.read !== undefined && committed.read.token !== booking.before)
      this.calls.ports.fail(
        'defined-single-history',
        `the transaction ${transfer.id} has committed although what it read had changed`,
      )
  }

  /**
   * A transaction that only reads the vault, and writes to the map. It follows a transfer at once, so the answer that it rests on
   * is often outdated by an outcome that is still in flight.
   */
  private async copy(round: Round): Promise<void> {
    const { actor, vault, marks, history } = round
    let knownBefore = history.told
    const read = await this.calls.attempt('copy', actor, () =>
      actor.resources.transaction(async (t) => {
        const head = await t.on(vault).head()
        await actor.world.sleep(actor.random.integer(10))

        // The condition must still hold at the commit, which comes after everything that is known now.
        knownBefore = history.told
        t.on(marks).set('copy', head.number)
        return head
      }, options),
    )
    if (read !== undefined) history.saw(read, knownBefore, 'the condition of a transaction')
  }

  /** A transaction that writes nothing. */
  private async read({ actor, vault, marks, history }: Round): Promise<void> {
    const knownBefore = history.told
    const id = `t${this.transfers - actor.random.integer(5)}`
    const found = await this.calls.attempt('read', actor, () =>
      actor.resources.transaction(
        (t) => Promise.all([t.on(vault).head(), t.on(vault).booking(id), t.on(marks).get(id)]),
        options,
      ),
    )
    if (found === undefined) return

    const [head, booking] = found
    history.saw(head, knownBefore, 'a transaction that reads')
    if (booking !== undefined) history.booked(booking, 0)
  }

  /** A transaction whose second query fails unless the vault is still as the first one saw it. */
  private async confirm({ actor, vault, history }: Round): Promise<void> {
    const knownBefore = history.told
    const body = async (t: Transaction): Promise<Head> => {
      const { number } = await t.on(vault).head()
      await actor.world.sleep(actor.random.integer(10))
      return { number, token: await t.on(vault).tokenAt(number) }
    }

    const head = await this.calls.attempt('confirm', actor, () => this.transactWithoutErrors(actor, body))
    if (head !== undefined) history.saw(head, knownBefore, 'a transaction that confirms the head')
  }

  /** A transfer of no more than the account has. Its queries differ between the releases, and one may follow the command. */
  private async withdraw(round: Round): Promise<void> {
    const { actor, vault } = round
    const { ports } = this.calls
    const transfer = this.draw(actor)
    const readsAfterwards = actor.random.chance(1, 2)
    const runsByState = new Map<string, number>()

    const body = async (t: Transaction): Promise<{ expected: number; left: number }> => {
      const { number } = await t.on(vault).head()
      const { money } = await t.on(vault).balance(transfer.from)

      const state = `${money} at number ${number}`
      const runs = 1 + (runsByState.get(state) ?? 0)
      runsByState.set(state, runs)
      if (runs > maxRunsOnOneState)
        ports.fail('transaction-progress', `the transaction ${transfer.id} has read ${state} ${runs} times`)

      const amount = Math.min(transfer.amount, money, safeAmount)
      t.on(vault).transfer({ ...transfer, amount })

      const staysInAccount = transfer.from === transfer.to && transfer.hold === 0
      const expected = staysInAccount ? money : money - amount
      const left = readsAfterwards ? (await t.on(vault).balance(transfer.from)).money : expected
      return { expected, left }
    }

    const result = await this.attempt(round, transfer, () => this.transactWithoutErrors(actor, body))
    if (result !== undefined && result.left !== result.expected)
      ports.fail('defined-single-history', `the transaction ${transfer.id} has left ${result.left}, and not ${result.expected}`)
  }

  /** Runs a transaction whose handlers fail in no single state. */
  private async transactWithoutErrors<R>({ resources }: Actor, body: (t: Transaction) => Promise<R>): Promise<R> {
    try {
      return await resources.transaction(body, options)
    } catch (error) {
      if (CopycatError.is(error, 'MOVED') || CopycatError.is(error, 'REFUSED'))
        this.calls.ports.fail('transaction-errors', `a transaction fails with '${error.message}', which no single state causes`)
      throw error
    }
  }

  /** Checks that rejected transfers have left nothing, and that timers fire. */
  private async audit({ actor, vault, marks, history }: Round): Promise<void> {
    const { calls, heldSince } = this
    const ids = this.denied.get(history)?.splice(0, 10) ?? []
    const startedAt = actor.world.now()

    const found = await calls.attempt('audit', actor, () =>
      Promise.all([
        vault.holds(undefined, options),
        Promise.all(ids.map(async (id) => (await vault.booking(id, options)) ?? marks.get(id, options))),
      ]),
    )
    if (found === undefined) return

    const [holds, traces] = found
    const appliedAt = traces.findIndex((trace) => trace !== undefined)
    if (appliedAt >= 0)
      calls.ports.fail('defined-exactly-once', `the transfer ${ids[appliedAt]} was rejected, but has taken effect`)

    if (!calls.isCalm(startedAt)) return
    for (const id of holds) {
      if (!heldSince.has(id)) heldSince.set(id, actor.world.now())
      if (startedAt > heldSince.get(id)! + maxLateness)
        calls.ports.fail('operations-succeed', `the timer of the hold ${id} does not fire`)
    }
  }

  /** Makes a call with a transfer, and checks its refusal. @returns undefined unless it has succeeded. */
  private attempt<R>({ actor, history }: Round, { id }: Transfer, call: () => Promise<R>): Promise<R | undefined> {
    const knownBefore = history.told
    const denied = (): void => void this.denied.set(history, [...(this.denied.get(history) ?? []), id])
    const checked = async (): Promise<R | undefined> => {
      try {
        return await call()
      } catch (error) {
        if (CopycatError.is(error, 'BROKEN')) this.calls.ports.fail('defined-single-history', error.message)
        if (!this.releases[1].failed(error, 'REFUSED')) throw error

        history.saw(error.data as Head, knownBefore, `the refusal of ${id}`)
        denied()
        return undefined
      }
    }

    return this.calls.attempt('transfer', actor, checked, denied)
  }

  private draw({ random }: Actor): Transfer {
    const hold = random.chance(1, 4) ? random.between(1, 200) : 0
    return { id: `t${++this.transfers}`, from: random.pick(accounts), to: random.pick(accounts), amount: random.integer(7), hold }
  }
}
