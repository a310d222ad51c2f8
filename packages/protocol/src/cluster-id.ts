import { ConfigurationError } from '@copycat/utils'

/**
 * Checks that an option's value is a cluster id: 32 hexadecimal digits.
 * @throws {ConfigurationError}
 */
export function checkClusterId(option: string, value: unknown): asserts value is string {
  if (typeof value === 'string' && /^[\da-f]{32}$/.test(value)) return
  throw new ConfigurationError(
    option,
    value,
    'must be the 32 hexadecimal digits that `copycat status` shows, or unset for the first start',
  )
}
