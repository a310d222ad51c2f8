import type { DistributedMap } from '@copycat/resources-collections'
import { checkBoolean, checkOptions, ConfigurationError } from '@copycat/utils'

/** What `setMany` takes. */
export interface KeyvCopycatEntry {
  readonly key: string
  readonly value: unknown
  /** Milliseconds. @default the value does not expire */
  readonly ttl?: number | undefined
}

/** Options of a {@link KeyvCopycat}. */
export interface KeyvCopycatOptions {
  /**
   * Whether `clear()` of an instance without a namespace empties the map even if it has keys of namespaces.
   * @default false: the call fails then, because the namespace may be missing by mistake
   */
  readonly noNamespaceAffectsAll?: boolean | undefined
}

/** Calls for many keys are sent in batches of this size. Each batch is one message. */
const batchSize = 1_000

/**
 * A storage adapter for Keyv 5 and 6 on a replicated map.
 *
 * Keyv puts the namespace before each key, so several instances of Keyv can share a map. Calls reject as those of the map do.
 * Keyv then emits `error`, or throws if its options say so.
 */
export class KeyvCopycat {
  /** Keyv 5 iterates only over stores whose `dialect` it knows, and expects a `url`. */
  readonly opts: { readonly dialect: string; readonly url: string } = { dialect: 'redis', url: '' }
  /**
   * Set by Keyv 5. Only declared, because if the property existed, Keyv 6 would leave namespacing to the store, and two Keyv
   * instances that share a store would overwrite each other's values.
   */
  declare namespace?: string | undefined
  private readonly map: DistributedMap<string, unknown>
  private readonly noNamespaceAffectsAll: boolean

  /**
   * @param map holds nothing but values of Keyv.
   * @throws {ConfigurationError}
   */
  constructor(map: DistributedMap<unknown, unknown>, options: KeyvCopycatOptions = {}) {
    checkOptions(options, { noNamespaceAffectsAll: checkBoolean })
    this.noNamespaceAffectsAll = options.noNamespaceAffectsAll ?? false
    this.map = map as DistributedMap<string, unknown>
  }

  // These methods must be declared `async`, because Keyv 6 recognizes a storage adapter by that.

  async get(key: string): Promise<unknown> {
    return this.map.get(key)
  }

  async getMany(keys: readonly string[]): Promise<unknown[]> {
    return inBatches(keys, (key) => this.map.get(key))
  }

  async has(key: string): Promise<boolean> {
    return this.map.has(key)
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return inBatches(keys, (key) => this.map.has(key))
  }

  /** @param ttl milliseconds. The cluster removes the value afterwards. */
  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    // Use `setAll`: unlike `set`, it does not send back the previous value, which may be large.
    await this.map.setAll([[key, value]], { ttl: ttl === undefined ? undefined : Math.max(1, Math.ceil(ttl)) })
    return true
  }

  async setMany(entries: readonly KeyvCopycatEntry[]): Promise<boolean[]> {
    return inBatches(entries, ({ key, value, ttl }) => this.set(key, value, ttl))
  }

  /** Returns whether the key had a value. */
  async delete(key: string): Promise<boolean> {
    return (await this.map.delete(key)) !== undefined
  }

  /** Returns whether all keys had values. */
  async deleteMany(keys: readonly string[]): Promise<boolean> {
    const deleted = await inBatches(keys, (key) => this.delete(key))
    return deleted.every(Boolean)
  }

  /**
   * Removes all values of the namespace. Without a namespace, it empties the map in one step.
   * @throws (rejects) {ConfigurationError} without a namespace, if the map has keys of one: see {@link KeyvCopycatOptions}.
   */
  async clear(): Promise<void> {
    if (this.namespace === undefined || this.namespace === '') return this.clearAll()
    const keys: string[] = []
    for await (const key of this.map.keys()) if (isOf(this.namespace, key)) keys.push(key)
    await inBatches(keys, (key) => this.map.delete(key))
  }

  async *iterator(namespace?: string): AsyncGenerator<[string, unknown], void> {
    for await (const entry of this.map.entries()) if (isOf(namespace, entry[0])) yield entry
  }

  private async clearAll(): Promise<void> {
    if (this.noNamespaceAffectsAll) return this.map.clear()
    // Only Keyv 5 sets `namespace` on the store. It separates namespace and key by `:`, whereas Keyv 6 uses `::`.
    const separator = 'namespace' in this ? ':' : '::'
    for await (const key of this.map.keys()) {
      if (!key.includes(separator)) continue
      const rule =
        `must be set, unless you set noNamespaceAffectsAll, because the map has keys containing '${separator}', which look `
        + 'namespaced'
      throw new ConfigurationError('namespace', this.namespace, rule)
    }
    return this.map.clear()
  }
}

function isOf(namespace: string | undefined, key: string): boolean {
  return namespace === undefined || namespace === '' || key.startsWith(`${namespace}:`)
}

async function inBatches<T, R>(items: readonly T[], call: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = []
  for (let at = 0; at < items.length; at += batchSize)
    results.push(...(await Promise.all(items.slice(at, at + batchSize).map((item) => call(item)))))
  return results
}
