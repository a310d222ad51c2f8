import { CostOracle } from './cost-oracle.ts'
import { frameKind } from './frames/frame-kind.ts'
import type { FuzzKind, KindName, RunInput } from './fuzz-kind.ts'
import { objectKind } from './objects/object-kind.ts'
import { PrototypeGuard } from './prototype-guard.ts'
import { Tally, ViolationError } from './tally.ts'
import type { Counts } from './tally.ts'

/** Number of inputs between two checks of all prototypes. */
const batch = 2000

/** An input for which a decoder did something wrong. */
export interface Failure {
  readonly seed: number
  readonly message: string
  readonly stack: string
}

/** Runs inputs of one kind, one seed after the other. */
export class FuzzRun {
  readonly #kind: FuzzKind
  readonly #guard: PrototypeGuard
  readonly #tally = new Tally()
  readonly #costs = new CostOracle()
  #seed: number

  /** @param seed seed of the first input. */
  constructor(kind: KindName, seed: number) {
    this.#kind = kind === 'frames' ? frameKind() : objectKind()
    this.#guard = new PrototypeGuard(this.#kind.prototypes)
    this.#seed = seed
  }

  /** Seed of the next input. */
  get seed(): number {
    return this.#seed
  }

  get counts(): Counts {
    return this.#tally.counts
  }

  /** Runs one batch, or `count` inputs. @returns the input that failed, if one did. */
  runBatch(count: number = batch): Failure | undefined {
    const first = this.#seed
    const { stackTraceLimit } = Error

    // Most inputs end with an error, and its stack trace would take most of the time.
    Error.stackTraceLimit = 0

    try {
      for (let left = count; left > 0; left--) this.#runInput()
      Error.stackTraceLimit = stackTraceLimit
      this.#guard.check()
    } catch (error) {
      Error.stackTraceLimit = stackTraceLimit
      return this.#seed < first + count ? this.#again(this.#seed, error) : failureOf(first, error)
    }

    return undefined
  }

  /** Repeats a failed input to get a stack trace. */
  #again(seed: number, error: unknown): Failure {
    try {
      this.#kind.run(seed, new Tally())
    } catch (traced) {
      return failureOf(seed, traced)
    }
    return failureOf(seed, error)
  }

  #runInput(): void {
    const { target, size, time } = this.#timed(this.#tally)
    const repeat = (): number => this.#timed(new Tally()).time
    const fault = this.#costs.judge(target, size, time, repeat)
    if (fault !== undefined) throw new ViolationError(fault)

    this.#tally.counts.inputs++
    this.#seed++
  }

  #timed(tally: Tally): RunInput & { readonly time: number } {
    const start = performance.now()
    const input = this.#kind.run(this.#seed, tally)
    this.#guard.checkQuickly()
    return { ...input, time: performance.now() - start }
  }
}

function failureOf(seed: number, error: unknown): Failure {
  const { message, stack, cause } = error instanceof Error ? error : new Error(String(error))
  return { seed, message, stack: `${stack}${cause instanceof Error ? `\nCaused by ${cause.stack}` : ''}` }
}
