import { head } from './event-list.ts'
import type { Memo } from './memo.ts'
import type { Model, JudgedOperations } from './model.ts'
import { illegal, Placement } from './placement.ts'
import type { Turns } from './turns.ts'

export type Verdict = 'linearizable' | 'illegal' | 'unknown'

/** How a search ended. */
export interface SearchResult<State> {
  readonly verdict: Verdict
  /** Calls of `model.step`. */
  readonly steps: number
  /** The longest possible order that was found. Absent when the history is linearizable. */
  readonly best?: BestAttempt<State>
}

/**
 * The longest possible order that was found. Operations are numbered by call: first all definite ones, then all uncertain ones.
 */
export interface BestAttempt<State> {
  readonly order: readonly number[]
  readonly state: State
  /** The operation that must come next, but is impossible. */
  readonly blocked: number
}

/** The operations that can come next at one position of the order. */
interface Choice {
  /** How many operations were placed before this position. */
  readonly depth: number
  /** The calls of definite operations, in the order in which they are tried. */
  readonly calls: readonly number[]
  /** How many of {@link calls} were tried. */
  tried: number
  /** The next uncertain operation to try, after all {@link calls}. */
  uncertain: number
}

/**
 * Searches for an order of the operations that the model allows and that agrees with real time: an operation that returned before
 * another one was called comes first. This is the algorithm of Wing and Gong with Lowe's memo of visited positions.
 *
 * An operation may come next when it was called before the first return of an operation that is not placed yet. The search places
 * possible reads that leave the state unchanged at once, and never tries to place them later: wherever an order goes on from
 * here, there is also one that has the read first.
 *
 * All other operations are choices. The search tries the operation that returns first before the others, because it cannot wait.
 * If that one is impossible, the search first tries operations that make it possible. Operations of unknown outcome come last,
 * because most of them had no effect.
 */
export class Search<State, Input, Output> {
  readonly #at: Placement<State, Input, Output>
  readonly #memo: Memo
  readonly #maxSteps: number
  readonly #choices: Choice[] = []
  #best: BestAttempt<State> | undefined
  #bestPlaced = -1

  /** @param turns what is known about the order. */
  constructor(
    model: Model<State, Input, Output>,
    partition: JudgedOperations<Input, Output>,
    memo: Memo,
    maxSteps: number,
    turns?: Turns,
  ) {
    this.#at = new Placement(model, partition, turns)
    this.#memo = memo
    this.#maxSteps = maxSteps
  }

  /** Runs the search to its end. Call it only once. */
  run(): SearchResult<State> {
    const verdict = this.#search()
    return {
      verdict,
      steps: this.#at.steps,
      ...(verdict !== 'linearizable' && this.#best !== undefined ? { best: this.#best } : {}),
    }
  }

  #search(): Verdict {
    this.#placeReads()
    if (this.#at.isComplete) return 'linearizable'

    let choice = this.#choose()
    while (this.#at.steps < this.#maxSteps) {
      if (this.#placeNext(choice)) {
        this.#placeReads()
        if (this.#at.isComplete) return 'linearizable'
        choice = this.#choose()
      } else if (this.#at.steps < this.#maxSteps) {
        this.#remember()
        this.#choices.pop()
        const last = this.#choices.at(-1)
        if (last === undefined) return 'illegal'

        while (this.#at.depth > last.depth) this.#at.undo()
        choice = last
      }
    }

    return 'unknown'
  }

  /**
   * Places all reads that are possible now. A read that narrows down what is known of the state is a choice like other
   * operations.
   */
  #placeReads(): void {
    const { events } = this.#at
    let entry = events.next(head)
    while (entry !== head && events.isReturn[entry] === 0) {
      let next = events.next(entry)
      if (this.#at.isRead(entry) && this.#at.stepTo(entry) === this.#at.state) {
        // Placing the read removes its return from the list too.
        if (next === events.returnOf[entry]) next = events.next(next)
        this.#at.place(entry, this.#at.state)
        if (this.#at.isSettling(entry)) this.#settle()
      }

      entry = next
    }
  }

  /** Lists the operations that may come next. */
  #choose(): Choice {
    const { events } = this.#at
    const calls: number[] = []
    let entry = events.next(head)
    for (; events.isReturn[entry] === 0; entry = events.next(entry)) calls.push(entry)
    if (calls.length > 1) calls.sort((a, b) => events.returnOf[a]! - events.returnOf[b]!)

    const isUrgentLegal = this.#at.isDue(calls[0]!) && this.#at.stepTo(calls[0]!) !== illegal
    const choice = {
      depth: this.#at.depth,
      calls: isUrgentLegal ? calls : this.#enabling(calls, entry),
      tried: 0,
      uncertain: events.next(events.uncertainHead),
    }
    this.#choices.push(choice)

    return choice
  }

  /**
   * What to try when the operation that returns first is impossible: first the operations that make it possible, then the others.
   * The list is empty when no operation can ever make it possible.
   */
  #enabling(calls: readonly number[], firstReturn: number): readonly number[] {
    const { events } = this.#at
    const urgent = calls[0]!
    const enablers: number[] = []
    const others: number[] = []
    let isHopeless = true

    const sort = (entry: number): boolean => {
      const state = this.#at.stepTo(entry)
      const isEnabler = state !== illegal && this.#at.stepTo(urgent, state) !== illegal
      if (isEnabler) enablers.push(entry)
      isHopeless &&= !this.#at.canEnable(entry, urgent, isEnabler)
      return isEnabler
    }

    for (const call of calls) if (call !== urgent && !sort(call)) others.push(call)
    for (let entry = events.next(events.uncertainHead); entry < firstReturn; entry = events.next(entry)) sort(entry)
    return isHopeless ? [] : [...enablers, ...others]
  }

  /** Places the next operation of a choice. @returns false when none is left that leads to a new position. */
  #placeNext(choice: Choice): boolean {
    const { events } = this.#at
    while (choice.tried < choice.calls.length) if (this.#tryPlace(choice.calls[choice.tried++]!)) return true

    const firstReturn = events.firstReturn()
    while (choice.uncertain < firstReturn && this.#at.steps < this.#maxSteps) {
      const entry = choice.uncertain
      choice.uncertain = events.next(entry)
      if (this.#tryPlace(entry)) return true
    }

    return false
  }

  /** Places an operation, unless it is impossible, leads to a visited position, or can be placed later just as well. */
  #tryPlace(entry: number): boolean {
    if (!this.#at.isDue(entry) || this.#at.isOverwriting(entry)) return false
    const state = this.#at.stepTo(entry)

    // An uncertain operation without effect is not needed here, and may have an effect later.
    if (state === illegal || (state === this.#at.state && this.#at.isUncertain(entry))) return false

    this.#at.place(entry, state)
    if (!this.#at.isNewTo(this.#memo)) {
      this.#at.undo()
      return false
    }

    if (this.#at.isSettling(entry)) this.#settle()
    return true
  }

  /** Drops all earlier choices, because no other order of the operations up to here can help. */
  #settle(): void {
    this.#choices.length = 0
    this.#memo.settle()
  }

  /** Keeps the current order when it is the longest so far. */
  #remember(): void {
    if (this.#at.definitePlaced <= this.#bestPlaced) return

    this.#bestPlaced = this.#at.definitePlaced
    const { events } = this.#at
    this.#best = { ...this.#at.usefulOrder(), blocked: events.operation[events.firstReturn()]! }
  }
}
