import { rowKey } from '@copycat/defined-state'
import { checkBoolean, checkInteger, checkOptions, type OptionRules } from '@copycat/utils'
import { checkedKey } from './checked-key.ts'
import type { Table, TableRange } from './context-types.ts'
import type { StateStore } from './state-store.ts'

const rangeRules: OptionRules<TableRange> = {
  prefix: true,
  after: true,
  from: true,
  to: true,
  reverse: checkBoolean,
  limit: (option, value) => void (value !== Infinity && checkInteger(option, value, 0)),
}

/** The `Table` object of one field. All resources of the type share it; it works on the state of the one whose handler runs. */
export function createTable(field: string, reading: () => StateStore, changing: () => StateStore): Table<unknown> {
  const keyOf = (key: string): string => rowKey(field, checkedKey(key))
  const table: Table<unknown> = {
    get size() {
      return reading().rowCount(field)
    },
    get(key) {
      const store = reading()
      const row = keyOf(key)
      return store.lookUp(row) ? store.get(row) : undefined
    },
    has: (key) => reading().lookUp(keyOf(key)),
    set(key, value) {
      if (value === undefined) throw new TypeError(`a row of ${field} must not be undefined: delete it instead`)

      const store = changing()
      const row = keyOf(key)
      const isNew = !store.has(row)
      store.set(row, value)
      if (isNew) store.addToRowCount(field, 1)
    },
    delete(key) {
      const store = changing()
      const wasThere = store.delete(keyOf(key))
      if (wasThere) store.addToRowCount(field, -1)
      return wasThere
    },
    *entries(range: TableRange = {}) {
      checkOptions(range, rangeRules, 'entries(range)')

      const store = reading()
      const { layer } = store
      const { reverse = false, limit = Infinity } = range
      const { start, end } = boundsOf(field, range)

      let bound = reverse ? end : start
      for (let count = 0; count < limit; count++) {
        const key = reverse ? layer.previousKey(bound) : layer.nextKey(bound)
        if (key === undefined || key < start || key >= end) return

        reading().step()
        yield [key.slice(field.length + 1), store.get(key)]
        bound = reverse ? key : `${key}\0`
      }
    },
  }

  // Without these traps, `if (c.state.seats[seat])` would find every seat free, and nobody would be told.
  const refuse = (): never => {
    throw new TypeError(`${field} is a table, not an object: use its get, has, set, delete, size or entries`)
  }
  return new Proxy(Object.freeze(table), {
    // Node.js looks up symbols when it logs a value.
    get: (_table, name) => (typeof name === 'symbol' || name in table ? table[name as keyof typeof table] : refuse()),
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
    has: refuse,
    getOwnPropertyDescriptor: refuse,
    ownKeys: refuse,
  })
}

/** The stored keys of a range are those from `start` on that are lower than `end`. */
function boundsOf(
  field: string,
  { after, from = '', to, reverse = false, ...range }: TableRange,
): { start: string; end: string } {
  const prefix = range.prefix ?? ''
  const keyOf = (key: string): string => rowKey(field, checkedKey(key))
  const starts = [keyOf(prefix), keyOf(from), ...(after === undefined || reverse ? [] : [`${keyOf(after)}\0`])]

  // The lowest text above all that begin with the prefix. Without a prefix, that is where the table's rows end.
  const stem = keyOf(prefix).replace(/\uffff+$/, '')
  const afterPrefix = stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1)
  const ends = [afterPrefix, ...[to, reverse ? after : undefined].filter((key) => key !== undefined).map(keyOf)]

  return { start: starts.sort().at(-1)!, end: ends.sort()[0]! }
}
