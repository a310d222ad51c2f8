// Compiled and never run. With `exactOptionalPropertyTypes`, an optional value can be passed on only if its option allows that.
import { expectTypeOf } from 'vitest'
import type * as all from '../src/index.ts'

/** Arguments that are not options, but objects with behavior of their own. */
type NotOptions = ((...args: never) => unknown) | readonly unknown[] | AbortSignal | Date | URL | Uint8Array | all.ResourceType

/** The names of the optional properties that reject `undefined`, up to three levels deep. */
type Rejecting<T, Depth extends 0[] = []> = Depth['length'] extends 3
  ? never
  : T extends NotOptions
    ? never
    : T extends object
      ? { [Name in keyof T]-?: NameIfRejecting<T, Name> | Rejecting<T[Name], [...Depth, 0]> }[keyof T]
      : never

type NameIfRejecting<T, Name extends keyof T> =
  object extends Pick<T, Name> ? (Record<Name, undefined> extends Pick<T, Name> ? never : Name) : never

/** One by one, because a parameter of type `unknown` would swallow the others in a union. */
type RejectingInList<List extends unknown[]> = { [Position in keyof List]-?: Rejecting<List[Position]> }[number]

/** Overloads count too, as far as the last three. */
type RejectingInMethod<F> = F extends { (...a: infer A): unknown; (...b: infer B): unknown; (...c: infer C): unknown }
  ? RejectingInList<A> | RejectingInList<B> | RejectingInList<C>
  : never

type RejectingInCalls<T> = T extends unknown ? RejectingInMethod<T[Exclude<keyof T, `~${string}`>]> : never

type BuiltIn = InstanceType<(typeof all)[Extract<keyof typeof all, `Distributed${string}`>]>
type Handle = all.JobWorker | all.Job<string> | all.LockHandle | all.Leadership | all.RateLimit | all.GroupMembership

/** A logger's methods are not options. */
type LoggerMethod = keyof all.Logger

/** In a `JobFilter` and as a paused group, `undefined` is an error, because it would select more jobs than intended. */
type JobQueue = Omit<all.DistributedJobQueue<string>, 'clean' | 'retryAll' | 'promoteAll' | 'pause' | 'resume'>
type Callee = all.CopycatInstance | all.Cluster | Exclude<BuiltIn, { retryAll: unknown }> | JobQueue | Handle

// If this fails, the compiler's message names the options.
declare const rejecting: [Rejecting<all.OpenCopycatOptions | all.SignalDrainOptions>, RejectingInCalls<Callee>]
rejecting satisfies [LoggerMethod, never]

// The check does find such a property, even a nested one beside a parameter of type `unknown`.
interface Planted {
  set(value: unknown, options?: { nested?: { limit?: number } | undefined }): void
}
expectTypeOf<RejectingInCalls<Planted>>().toEqualTypeOf<'limit'>()
