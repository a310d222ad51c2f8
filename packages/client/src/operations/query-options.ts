import { Consistency, type Query } from '@copycat/protocol'
import { checkBoolean, checkDuration, checkSignal, ConfigurationError, type Duration, type OptionRules } from '@copycat/utils'
import type { SubmitOptions } from './pending-operation.ts'

/** Options for one query. */
export interface QueryOptions extends SubmitOptions {
  /**
   * The weakest consistency that the caller accepts; the server may give more.
   * @default the query's own level, else `LINEARIZABLE`
   */
  readonly consistency?: Consistency | undefined
  /**
   * Only with `SERIALIZABLE`: the answering server must have heard from the leader within this many milliseconds. `Infinity`
   * accepts any server. The time that the messages themselves take is not counted.
   * @default the query's own bound, else the cluster's election timeout
   */
  readonly maxStaleness?: Duration | undefined
}

/** The rules of {@link QueryOptions}. */
export const queryOptionRules: OptionRules<QueryOptions> = Object.freeze({
  signal: checkSignal,
  timeout: (option: string, value: unknown) => checkDuration(option, value, { allowInfinity: true }),
  whileDraining: checkBoolean,
  consistency: (option: string, value: unknown) => {
    if (typeof value !== 'string' || !Object.hasOwn(Consistency, value))
      throw new ConfigurationError(option, value, `must be one of ${Object.keys(Consistency).join(', ')}`)
  },
  // Validated by `checkStaleness`, because the rule depends on the consistency.
  maxStaleness: true,
})

/**
 * Returns `maxStaleness` in milliseconds.
 * @throws {ConfigurationError} when it has no meaning at this level, or is not a duration.
 */
export function checkStaleness(consistency: Consistency, maxStaleness: Duration): number {
  if (consistency !== Consistency.SERIALIZABLE)
    throw new ConfigurationError('maxStaleness', maxStaleness, `can only be used with consistency ${Consistency.SERIALIZABLE}`)
  return checkDuration('maxStaleness', maxStaleness, { allowInfinity: true })
}

/** The options of a call, with the query's own consistency requirements as defaults. */
export function optionsOfQuery(query: Query<unknown>, options: QueryOptions): QueryOptions {
  if (query.consistency === undefined && query.maxStaleness === undefined) return options

  const consistency = options.consistency ?? query.consistency
  const ownStaleness = consistency === Consistency.SERIALIZABLE ? query.maxStaleness : undefined
  return { ...options, consistency, maxStaleness: options.maxStaleness ?? ownStaleness }
}
