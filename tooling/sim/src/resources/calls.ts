import type { PendingOperation } from '@copycat-tooling/linearizability'
import type { Copycat, ResourceClient, ResourceType } from '@copycat/core'
import type { SeededRandom } from '../env/index.ts'
import { type RunOptions, errorText, isCausedByFaults, type WorkloadPorts } from '../simulator/index.ts'
import { CopycatError } from '@copycat/utils'
import type { HoldAsker } from './held-request.ts'

/** One client with one session. */
export interface Actor extends HoldAsker {
  readonly session: Copycat['session']
  readonly resources: ResourceClient
  readonly random: SeededRandom
  readonly name: string
}

/** Milliseconds that an operation may take. */
export const deadline = 10_000

/** A resting client checks after this many milliseconds whether the run ends. */
const restMillis = 500

/** Milliseconds for which a client pauses after an error. */
const backoffMillis = 20

/** The cluster may need so many milliseconds after the last fault until it works normally. */
const healingMillis = 9_000

/** Makes and counts the calls of clients, and fails the run for an error that no fault explains. */
export class Calls {
  readonly counts: { acknowledged: number; failed: number; unknown: number } = { acknowledged: 0, failed: 0, unknown: 0 }
  readonly options: RunOptions
  readonly ports: WorkloadPorts

  constructor(options: RunOptions, ports: WorkloadPorts) {
    this.options = options
    this.ports = ports
  }

  create<R>(path: string, type: ResourceType & (new (...parameters: never[]) => R), actor: Actor): Promise<R | undefined> {
    return this.attempt('create', actor, () => actor.resources.create(path, type, { timeout: deadline }) as Promise<R>)
  }

  /**
   * Whether the cluster works normally again at this time.
   * @param pausedUntil when the last pause of the client in question ended, which may be long after the faults.
   */
  isCalm(millis: number, pausedUntil: number = 0): boolean {
    return millis >= Math.max(this.options.faultMillis, pausedUntil) + healingMillis
  }

  /** Makes a call whose history is judged. @returns its output; undefined when it did not succeed. */
  async judged<R, Output>(
    operation: string,
    actor: Actor,
    pending: PendingOperation<Output>,
    call: () => Promise<R>,
    outputOf: (result: R) => Output,
  ): Promise<Output | undefined> {
    const { world } = actor
    const startedAt = world.now()
    try {
      const output = outputOf(await call())
      pending.ok(output, world.now())
      this.counts.acknowledged += 1
      return output
    } catch (error) {
      if (CopycatError.is(error) && error.outcome === 'not-applied') pending.failed(world.now())
      else pending.unknown(world.now())
      await this.refused(error, operation, actor, startedAt, false)
      return undefined
    }
  }

  /**
   * Makes a call.
   * @param denied called when the call had no effect.
   * @param mayFail whether the call may fail without a fault.
   * @returns its result; undefined when it did not succeed.
   */
  async attempt<R>(
    operation: string,
    actor: Actor,
    call: () => Promise<R>,
    denied?: () => void,
    mayFail: boolean = false,
  ): Promise<R | undefined> {
    const startedAt = actor.world.now()
    try {
      const result = await call()
      this.counts.acknowledged += 1
      return result
    } catch (error) {
      if (CopycatError.is(error) && error.outcome === 'not-applied') denied?.()
      await this.refused(error, operation, actor, startedAt, mayFail)
      return undefined
    }
  }

  async refused(error: unknown, operation: string, { world, name }: Actor, startedAt: number, mayFail: boolean): Promise<void> {
    const isExpected =
      CopycatError.is(error, 'COPYCAT_LOCK_LOST') || (mayFail && CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED'))
    if (!CopycatError.is(error) || !(isExpected || isCausedByFaults(error)))
      this.ports.fail('truthful-errors', `${operation} by ${name} fails with ${errorText(error)}`)
    else {
      if (error.outcome === 'not-applied') this.counts.failed += 1
      else this.counts.unknown += 1
      if (!mayFail) this.ports.missed(startedAt, `${operation} by ${name}: ${error.code}, ${error.message}`)
    }

    await world.sleep(backoffMillis)
  }

  /** Waits so many milliseconds, or until the run ends. */
  async rest({ world }: Actor, millis: number): Promise<void> {
    for (let left = millis; left > 0 && world.mayStart; left -= restMillis) await world.sleep(Math.min(left, restMillis))
  }

  /** A signal that fires after this many milliseconds. */
  impatient({ world }: Actor, millis: number): { readonly signal: AbortSignal; readonly millis: number; end(): void } {
    const controller = new AbortController()
    let isOver = false
    void world.sleep(millis).then(() => {
      if (!isOver) controller.abort()
    })

    return {
      signal: controller.signal,
      millis,
      end: () => {
        isOver = true
      },
    }
  }
}
