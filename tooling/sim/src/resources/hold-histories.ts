import {
  check,
  type CheckResult,
  HistoryRecorder,
  type LockInput,
  lockModel,
  type LockOutput,
  type PendingOperation,
  report,
  type SemaphoreInput,
  semaphoreModel,
  type SemaphoreOutput,
} from '@copycat-tooling/linearizability'

/** What a client asks for. */
export interface HoldDemand {
  readonly path: string
  /** Number of permits that exist at first. A semaphore may have fewer later, and never has more. */
  readonly total: number
  readonly permits: number
  /** Whether the request may be refused while others hold the permits. */
  readonly mayBeRefused: boolean
}

/** Result of a request: null when it was refused. */
type Granted = { readonly token: number } | null

/** Histories of locks and elections, and of semaphores, which are grouped by their number of permits. */
export class HoldHistories {
  private readonly locks = new HistoryRecorder<LockInput, LockOutput>()
  private readonly semaphores = new Map<number, HistoryRecorder<SemaphoreInput, SemaphoreOutput>>()

  asked({ path, total, permits, mayBeRefused }: HoldDemand, owner: string, now: number): PendingOperation<Granted> {
    const type = mayBeRefused ? 'tryAcquire' : 'acquire'
    return total === 1
      ? this.locks.invoke(owner, path, { type, owner }, now)
      : this.semaphore(total).invoke(owner, path, { type, owner, permits }, now)
  }

  /** `client` releases what `owner` may hold. @param token the token that the owner was given. */
  released({ path, total }: HoldDemand, client: string, owner: string, now: number, token?: number): PendingOperation<boolean> {
    const input = { type: 'release' as const, owner }
    if (total !== 1) return this.semaphore(total).invoke(client, path, input, now)
    return this.locks.invoke(client, path, token === undefined ? input : { ...input, token }, now)
  }

  /** `client` sets the number of permits of a semaphore. */
  resized({ path, total }: HoldDemand, client: string, permits: number, now: number): PendingOperation<null> {
    return this.semaphore(total).invoke(client, path, { type: 'resize', permits }, now)
  }

  /** Judges all histories. @returns what is wrong; undefined when nothing is. */
  verdict(): string | undefined {
    const locks = textOf(check(this.locks.history(), lockModel()))
    if (locks !== undefined) return locks

    for (const [total, semaphore] of this.semaphores) {
      const text = textOf(check(semaphore.history(), semaphoreModel(total)))
      if (text !== undefined) return text
    }
    return undefined
  }

  private semaphore(total: number): HistoryRecorder<SemaphoreInput, SemaphoreOutput> {
    let recorder = this.semaphores.get(total)
    if (recorder === undefined) this.semaphores.set(total, (recorder = new HistoryRecorder<SemaphoreInput, SemaphoreOutput>()))
    return recorder
  }
}

function textOf<Input, Output>(result: CheckResult<Input, Output>): string | undefined {
  return result.verdict === 'linearizable' ? undefined : report(result)
}
