import { openSync, writeSync } from 'node:fs'
import { CopycatError } from '@copycat/all'

/** Each workload has a history of its own, and a model in `checker/models.go`. */
export const workloads = ['map', 'transactions', 'lock', 'jobs'] as const

export type Workload = (typeof workloads)[number]

/** What a client asks for. The names are those of the checker's Go structure. */
export interface Input {
  /** Calls with different keys do not affect each other, so they are checked separately. */
  readonly Key: string
  readonly Op: 'get' | 'put' | 'compareAndSet' | 'transfer' | 'audit' | 'acquire' | 'use' | 'add' | 'finish' | 'effects'
  readonly Args: readonly number[]
}

/** The line that is written before a call. Times are nanoseconds since the start of the run. */
export interface Begin {
  readonly id: number
  readonly time: number
  readonly workload: Workload
  readonly input: Input
}

/** The line that is written after a call. A process that is killed meanwhile writes none. */
export interface End {
  readonly id: number
  readonly time: number
  readonly outcome: 'answered' | 'not-applied' | 'unknown'
  readonly values: readonly number[]
}

/** The file in which one process notes its calls. It writes each line at once, because it may be killed at any moment. */
export class Journal {
  private readonly file: number
  private readonly origin: bigint
  private lastId = 0

  /** @param origin start of the run on `process.hrtime`, which is the same clock for all processes of a machine. */
  constructor(file: string, origin: bigint) {
    this.file = openSync(file, 'a')
    this.origin = origin
  }

  /**
   * Makes a call, and notes when it began and how it ended.
   * @returns the values of the answer; undefined if Copycat has rejected the call.
   * @throws (rejects) any error that is not one of Copycat.
   */
  async record(
    workload: Workload,
    input: Input,
    call: () => Promise<readonly number[]> | readonly number[],
  ): Promise<readonly number[] | undefined> {
    const id = ++this.lastId
    this.write({ id, time: this.now(), workload, input })

    try {
      const values = await call()
      this.write({ id, time: this.now(), outcome: 'answered', values })
      return values
    } catch (error) {
      if (!CopycatError.is(error)) throw error
      this.write({ id, time: this.now(), outcome: error.outcome === 'not-applied' ? 'not-applied' : 'unknown', values: [] })
      return undefined
    }
  }

  private now(): number {
    return Number(process.hrtime.bigint() - this.origin)
  }

  private write(line: Begin | End): void {
    writeSync(this.file, `${JSON.stringify(line)}\n`)
  }
}
