import { bytesOfChanges, Layer, rowKey, type TimeLimit } from '@copycat/defined-state'
import { TooLargeError } from '@copycat/protocol'
import { formatValue } from '@copycat/utils'
import type { TableMigration } from './definition.ts'
import { failureOf } from './errors.ts'
import { maxSteps, StateStore, stepBytes } from './state-store.ts'

/** A slice ends after this many rows, or once it has read and written this many bytes. */
const maxSliceRows = 1_000
const maxSliceBytes = 1024 * 1024

/** Bytes that the version, the cursor's own key and the timer for the next slice take in a log entry. */
const progressBytes = 128

/** Where one slice of a table migration begins, and what it may use. */
export interface Slice {
  /** Receives the writes. */
  readonly store: StateStore
  /** The stored key of the first row, or `undefined` to begin with the first row of the table. */
  readonly cursor: string | undefined
  /** The space that is left in the log entry. */
  readonly maxBytes: number
  readonly timeLimit: TimeLimit
}

/**
 * Migrates the next rows of a table, and at least one.
 * @returns the cursor for the next slice, or `undefined` after the last row.
 * @throws an error that names the key of the row.
 */
export function migrateRows(migration: TableMigration, { store, cursor, maxBytes, timeLimit }: Slice): string | undefined {
  const rows = store.layer.below
  const prefix = rowKey(migration.table, '')
  const findRow = (from: string): string | undefined => {
    const key = rows.nextKey(from)
    return key?.startsWith(prefix) === true ? key : undefined
  }

  let key = findRow(cursor ?? prefix)
  let readBytes = 0
  let writtenBytes = 0

  for (let count = 0; key !== undefined && count < maxSliceRows; count++) {
    const name = key.slice(prefix.length)
    const writes = migrateRow(migration, name, new Layer(store.layer), store.revision)
    const next = findRow(`${key}\0`)

    readBytes += rows.get(key)!.length
    writtenBytes += bytesOfChanges({ writes, events: [] })
    // A character of the cursor takes up to three bytes.
    if (writtenBytes + progressBytes + 3 * (next?.length ?? 0) > maxBytes) {
      if (count > 0) break
      throw new TooLargeError(`${describeRow(migration, name)} does not fit in one log entry (see maxEntrySize)`)
    }

    for (const [written, value] of writes) store.write(written, value)
    store.steps += 1
    key = next

    if (readBytes + writtenBytes >= maxSliceBytes || timeLimit.isSliceOver()) break
  }

  store.steps += Math.floor((readBytes + writtenBytes) / stepBytes)
  return key
}

/** Returns the writes for one row. They have a layer of their own, because the row may have to wait for the next slice. */
function migrateRow(migration: TableMigration, name: string, layer: Layer, revision: number): Layer['writes'] {
  const { table, row, keep } = migration
  const store = new StateStore(layer, { limit: 2 * maxSteps, revision })
  const key = rowKey(table, name)

  try {
    const result: unknown = (row ?? keep)(store.get(key), name)
    if (result instanceof Promise) {
      result.catch(() => undefined)
      throw new TypeError('the migration returned a promise, but it must be synchronous')
    }

    if (row !== undefined) {
      if (result === undefined) throw new TypeError('row() returned nothing: return the new value, or use keep() to delete rows')
      store.set(key, result)
      store.flush()
    } else if (result === false) {
      store.delete(key)
      store.addToRowCount(table, -1)
    } else if (result === true) {
      store.flush()
      if (layer.writes.size > 0) throw new TypeError('keep() changed the row: do that with row() in another version')
    } else {
      throw new TypeError(`keep() must return true or false, but returned ${formatValue(result, 100)}`)
    }
  } catch (cause) {
    throw new Error(`${describeRow(migration, name)}: ${failureOf(cause).message}`, { cause })
  }

  return layer.writes
}

function describeRow({ table }: TableMigration, name: string): string {
  return `the row ${formatValue(name, 200)} of ${table}`
}
