import type { ListenerOptions } from '@copycat/core'
import { callRules, listenerRules } from '@copycat/core/internal'
import { checkCallback, checkOptions, ConfigurationError, type OptionRule } from '@copycat/utils'

/**
 * Checks the options of a call that removes everything, unless an option narrows it. Here `undefined` does not count as absent,
 * because a variable that is missing by mistake would widen the call.
 * @param narrowing the rules of the options that select what is removed.
 * @throws {ConfigurationError}
 * @experimental
 */
export function checkClearOptions(
  options: object | undefined,
  narrowing: Readonly<Record<string, OptionRule | true>> = {},
): void {
  const rules = { ...callRules, ...narrowing }
  checkOptions(options, rules, 'clear(options)')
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

/**
 * Checks what a caller passes to a method that listens.
 * @throws {ConfigurationError}
 * @experimental
 */
export function checkListening(method: string, listener: unknown, options: ListenerOptions | undefined): void {
  checkCallback(`${method}(listener)`, listener)
  checkOptions(options, listenerRules, `${method}(options)`)
}

/**
 * Checks how many arguments a method got. Where `undefined` is a valid value, only their number shows that one is missing.
 * @param usage the right call, such as `set(key, value)`.
 * @param maximum set it where a caller may pass options or a callback that the method would ignore.
 * @throws {ConfigurationError}
 * @experimental
 */
export function checkArgumentCount(usage: string, count: number, minimum: number, maximum: number = Infinity): void {
  if (count >= minimum && count <= maximum) return

  const message = `${count < minimum ? 'an argument is missing' : 'too many arguments'}: call ${usage}`
  throw new ConfigurationError('arguments', count, `must match ${usage}`, message)
}
