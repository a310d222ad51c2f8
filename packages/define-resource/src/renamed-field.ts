import {
  afterMarksKey,
  type Changes,
  decodeState,
  fieldOf,
  removedPrefix,
  rowCountKey,
  type StateView,
} from '@copycat/defined-state'
import { CopycatError } from '@copycat/utils'
import { undeclaredKeys } from './field-marks.ts'
import { areEqual } from './plain-value.ts'

/** The values with which a migration clears a field. An empty table has the row count 0. */
const emptyValues: readonly unknown[] = [undefined, null, 0, 0n, '', false, [], {}]

/**
 * The error for a state that lacks a field of the definition, and has data in a field that the definition lacks. If that is a
 * rename, the field would silently start again at its initial value. It is none if a command has run between the two edits.
 */
export function renamedFieldError(type: string, initial: Changes, state: StateView): CopycatError | undefined {
  const added = [...initial.writes].filter(([key]) => key >= afterMarksKey && state.get(key) === undefined)
  if (added.length === 0) return undefined

  for (const key of undeclaredKeys(initial, state)) {
    if (state.get(removedPrefix + key) !== undefined) continue

    const value = decodeState(state.get(key)!)
    const isEmpty = emptyValues.some((empty) => areEqual(value, empty))
    const isTable = key === rowCountKey(fieldOf(key))
    // An empty value is data too if it would start again as another one, such as no seats left of 100.
    const wouldReset = (fresh: unknown): boolean => !isTable && kindOf(fresh) === kindOf(value) && !areEqual(fresh, value)
    const successor = added.find(([, fresh]) => !isEmpty || wouldReset(decodeState(fresh!)))
    if (successor === undefined) continue

    const message =
      `this resource has data in the field ${fieldOf(key)}, but the definition of ${type} has a new field `
      + `${fieldOf(successor[0])} instead, so nothing was changed. To rename a field, declare both, raise \`version\` and `
      + `move the data in a migration. If they are unrelated, declare ${fieldOf(key)} again, which can be rolled back`
    return new CopycatError('COPYCAT_MIGRATION_FAILED', message, { outcome: 'not-applied' })
  }

  return undefined
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value)
}
