import { DistributedLock } from '@copycat/resources-coordination'
import { type Actor, type Calls, deadline } from './calls.ts'

/** Longest time in milliseconds that a function runs under the lock. */
const sectionMillis = 900

/** Clients that run a function under `withLock`, and pay no attention to its signal. */
export class CriticalSections {
  private readonly calls: Calls
  /** The call whose function has begun last, by path. */
  private readonly latest = new Map<string, object>()

  constructor(calls: Calls) {
    this.calls = calls
  }

  /** `exclusive-ownership`: a call rejects if its signal has fired, or another function has begun, before its own has ended. */
  async act(path: string, actor: Actor): Promise<void> {
    const lock = await this.calls.create(path, DistributedLock, actor)
    if (lock === undefined) return

    const call = {}
    const section = async ({ signal }: { readonly signal: AbortSignal }): Promise<'alone' | 'overlapped'> => {
      // After a pause, a function may begin although its lock is gone. Its own call rejects then, and the holder's need not.
      if (lock['~context'].lease.isValid() && !signal.aborted) this.latest.set(path, call)
      await actor.world.sleep(actor.random.integer(sectionMillis))
      return this.latest.get(path) === call && !signal.aborted ? 'alone' : 'overlapped'
    }

    const result = await this.calls.attempt(
      'withLock',
      actor,
      () => lock.withLock(section, { timeout: deadline }),
      undefined,
      true,
    )
    if (result === 'overlapped')
      this.calls.ports.fail('exclusive-ownership', `withLock of ${actor.name} resolves although it has lost ${path}`)
  }
}
