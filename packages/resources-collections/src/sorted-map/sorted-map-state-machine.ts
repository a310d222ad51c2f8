import { type CommitOf, type KeyFormat, Spellings, type StoredValue } from '@copycat/kit'
import { ApplicationError } from '@copycat/protocol'
import type { Executor } from '@copycat/state-machine'
import { addFields, type Page } from '../map/map-page.ts'
import { MapStateMachine } from '../map/map-state-machine.ts'
import { prefixEnd, endsWithKey, type KeyBounds, ReadRange, DeleteRange } from './sorted-map-operations.ts'
import { hasCollectionRule } from '../revisions.ts'

/** One step reads or removes at most this many entries or bytes, but at least one entry. */
// Decides replicated state.
const maxStepEntries = 1_000
// Decides replicated state.
const maxStepBytes = 256 * 1024

/**
 * Listeners can subscribe to key prefixes that end in `/` (`a/`, `a/b/`, …). Only this many prefixes of a key, within this many
 * bytes, become event topics, so that publishing a change of a very long key stays cheap.
 */
// Decides replicated state.
const maxLevels = 8
// Decides replicated state.
const maxLevelBytes = 256

/** The prefixes of a key that end with `/` and serve as topics, shortest first. For `a/b/c`: `a/` and `a/b/`. */
export function levelsOf(key: string): string[] {
  const head = key.slice(0, maxLevelBytes)
  const levels: string[] = []
  for (let offset = head.indexOf('/'); offset >= 0 && levels.length < maxLevels; offset = head.indexOf('/', offset + 1))
    levels.push(head.slice(0, offset + 1))
  return levels
}

const textKeys: KeyFormat = { mayHaveSpellings: () => false, canonicalForm: (key) => key }

/** The replicated state of a sorted map: a map whose keys are UTF-8. The order of these bytes is that of the code points. */
export class SortedMapStateMachine extends MapStateMachine {
  static override readonly deterministic = true
  static override readonly '~builtIn' = true

  constructor() {
    super(new Spellings(textKeys), new Spellings(textKeys))
  }

  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(ReadRange, this.readRange)
    executor.register(DeleteRange, this.deleteRange)
  }

  protected override checkKey(key: string): void {
    super.checkKey(key)
    if (key.includes(prefixEnd)) throw new ApplicationError('a key of a sorted map must be UTF-8')
  }

  protected override topicOf(key: string): readonly string[] {
    return [...levelsOf(key), key]
  }

  private readRange({ operation: { input } }: CommitOf<typeof ReadRange>): Page {
    const { entries, hasMore } = this.step(input, input.reverse, input.maxCount)
    const fields: string[] = []
    for (const [key, stored] of entries) if (!this.values.isOrphan(stored)) addFields(fields, input.content, key, stored)

    const last = entries.at(-1)
    if (hasMore && last !== undefined && this.values.isOrphan(last[1]))
      return { through: 0, next: endsWithKey, fields: [...fields, last[0]] }
    return { through: 0, next: Number(hasMore), fields }
  }

  private deleteRange(commit: CommitOf<typeof DeleteRange>): boolean {
    // A listener gets an event for each key. Without one, nobody can tell steps from dropping everything at once.
    const { from, to } = commit.operation.input
    const isLarge = this.values.size > maxStepEntries
    if (
      hasCollectionRule(commit.revision, 'rangeClears')
      && isLarge
      && this.subscribers.isEmpty
      && this.values.isWithin(from, to)
    ) {
      this.clear(commit)
      return false
    }

    const { entries, hasMore } = this.step(commit.operation.input, false, maxStepEntries)
    for (const [key, stored] of entries) {
      if (this.values.isOrphan(stored)) this.values.expire(key, commit)
      else this.delete(key, commit.index)
    }
    return hasMore
  }

  /**
   * The entries of a range that one step handles. Hidden entries of ended sessions are included, but not counted in `maxCount`.
   */
  private step(
    { from, to }: KeyBounds,
    reverse: boolean,
    maxCount: number,
  ): { entries: [string, StoredValue][]; hasMore: boolean } {
    const entries: [string, StoredValue][] = []
    let count = 0
    let bytes = 0

    for (const entry of this.values.inRange(from, to, reverse)) {
      if (count >= maxCount || entries.length >= maxStepEntries || bytes >= maxStepBytes) return { entries, hasMore: true }

      entries.push(entry)
      if (!this.values.isOrphan(entry[1])) count += 1
      bytes += entry[0].length + entry[1].value.length
    }

    return { entries, hasMore: false }
  }
}
