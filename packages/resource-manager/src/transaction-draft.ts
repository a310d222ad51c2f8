import { type Expectation, isMet } from '@copycat/core/internal'
import { type Call, type Draft, type ExternalWrite, HandlerTimeoutError } from '@copycat/defined-state'
import { CopycatError } from '@copycat/utils'
import { checkSteps } from './transaction-executor.ts'

/** A condition of a transaction on a defined resource, with its decoded query. */
export interface DefinedCondition {
  readonly query: Call
  readonly expectation: Expectation
}

/**
 * Runs what a transaction does in one defined resource. Each command runs once, and a query is checked after as many commands as
 * came before it. A separate run for the queries could have another outcome, because handlers need not be deterministic.
 */
export class TransactionDraft {
  /** The error of the command that has failed. None runs after it. */
  error: CopycatError | undefined
  /** For each command that has run, all writes to other resources up to and including its own. */
  readonly externalWrites: (readonly ExternalWrite[])[] = []
  private readonly draft: Draft
  private readonly commands: readonly Call[]
  private readonly meter: { steps: number }

  /** @param meter counts the steps of the whole transaction. */
  constructor(draft: Draft, commands: readonly Call[], meter: { steps: number }) {
    this.draft = draft
    this.commands = commands
    this.meter = meter
  }

  /**
   * Checks the conditions, and runs the commands up to the last query.
   * @returns whether each condition is met.
   * @throws {HandlerTimeoutError}; {TooLargeError}
   */
  check(conditions: readonly DefinedCondition[]): boolean[] {
    const verdicts = conditions.map(() => false)
    // A client lists its conditions in the order of their answers.
    const inOrder = [...conditions.entries()].sort(([, a], [, b]) => countCommandsBefore(a.query) - countCommandsBefore(b.query))

    for (const [index, condition] of inOrder) {
      const count = countCommandsBefore(condition.query)
      this.runCommands(count)
      if (this.error instanceof HandlerTimeoutError) throw this.error
      // These commands succeeded when the client asked, so the state has changed since.
      if (this.error !== undefined || count > this.commands.length) break

      verdicts[index] = this.counted(() => this.holds(condition))
    }
    return verdicts
  }

  /**
   * Runs those of the first `count` commands that have not run yet.
   * @throws {TooLargeError}
   */
  runCommands(count: number): void {
    const { draft, externalWrites } = this
    for (const command of this.commands.slice(externalWrites.length, count)) {
      if (this.error !== undefined) return

      const result = this.counted(() => draft.command(command))
      externalWrites.push([...draft.externalWrites])
      if (CopycatError.is(result)) this.error = result
    }
  }

  private holds({ query: { name, input, isRepeated = false }, expectation }: DefinedCondition): boolean {
    try {
      return isMet(expectation, this.draft.query({ name, input, isRepeated }))
    } catch (error) {
      if (error instanceof HandlerTimeoutError) throw error
      // The query succeeded when the client asked it, so the state has changed since.
      return false
    }
  }

  private counted<T>(run: () => T): T {
    const before = this.draft.steps
    const result = run()
    this.meter.steps += this.draft.steps - before
    checkSteps(this.meter.steps)
    return result
  }
}

function countCommandsBefore({ skipped = 0, after = [] }: Call): number {
  return skipped + after.length
}
