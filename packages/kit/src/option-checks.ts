import type { ListenerOptions } from '@copycat/core'
import { callRules, listenerRules } from '@copycat/core/internal'
import { checkCallback, checkOptions, ConfigurationError, type OptionRule } from '@copycat/utils'

/**
 * Checks the options of a call that removes everything, unless an option narrows it. Here `undefined` does not count as absent,
 * because a variable that is missing by mistake would widen the call.
 * @param narrowing the rules of the options that select what is removed.
 * @throws {ConfigurationError}
 */
export function checkClearOptions(
  options: object | undefined,
  narrowing: Readonly<Record<string, OptionRule | true>> = {},
): void {
  const rules = { ...callRules, ...narrowing }
  checkOptions(options, rules)
  if (options === undefined) return
  for (const option of [...Object.keys(options), ...Object.keys(narrowing)]) {
    if (Object.hasOwn(callRules, option) || !(option in options) || Reflect.get(options, option) !== undefined) continue
    throw new ConfigurationError(
      option,
      undefined,
      'must not be undefined',
      `option ${option} is undefined, so the call could remove more than intended: give it a value, or leave it out`,
    )
  }
}

/** Checks what a caller passes to a method that listens. @throws {ConfigurationError} */
export function checkListening(listener: unknown, options: ListenerOptions | undefined): void {
  checkCallback('listener', listener)
  checkOptions(options, listenerRules)
}
