import { type Opaque, opaqueText } from '@copycat/protocol/codecs'
import { isSameValue } from '@copycat/serializer/internal'
import { hasRule } from '@copycat/utils'

/**
 * Whether a stored value is the one that a `compareAndSet` expects, by the rules of this revision of Copycat.
 * @experimental
 */
export function isExpectedValue(value: string, expected: Opaque, revision: number): boolean {
  if (!hasRule(revision, 'equalSpellings')) return value === opaqueText(expected)
  return isSameValue(value, opaqueText(expected), hasRule(revision, 'orderedValues'))
}
