import type { DistributedMap } from '@copycat/resources-collections'
import type { CopycatError } from '@copycat/utils'

/** Characters of a value. */
const valueLength = 16 * 1024

/**
 * Writes to a map, and keeps a list of the values that each key may have: the last one that was acknowledged, and those whose
 * outcome is unknown. Each write has a value of its own, so a read also finds a write that was refused and applied nevertheless.
 * Calls for one key must not overlap.
 */
export class Ledger {
  /** Errors other than refusals, and values that no key should have. */
  readonly faults: string[] = []
  /** Writes that the cluster has acknowledged, writes that it has refused, and reads. */
  readonly counts: Record<'acknowledged' | 'refused' | 'read', number> = { acknowledged: 0, refused: 0, read: 0 }
  private readonly map: DistributedMap<string, string>
  /** Numbers of writes; undefined: the key has no value. */
  private readonly possible = new Map<string, Set<number | undefined>>()
  private lastWrite = 0

  constructor(map: DistributedMap<string, string>) {
    this.map = map
  }

  /** Keys that have a value. */
  get keys(): string[] {
    return [...this.possible.keys()].filter((key) => !this.possible.get(key)!.has(undefined))
  }

  /** Puts a key that no call has used yet. @returns whether the cluster has stored the value. */
  putNew(): Promise<boolean> {
    return this.put(`key ${this.lastWrite + 1}`)
  }

  /** @returns whether the cluster has stored the value. */
  async put(key: string): Promise<boolean> {
    const write = ++this.lastWrite
    return this.write(key, write, () => this.map.set(key, `${write} `.padEnd(valueLength, '.')))
  }

  /** @returns whether the cluster has removed the value. */
  async remove(key: string): Promise<boolean> {
    return this.write(key, undefined, () => this.map.delete(key))
  }

  /** Reads a key, linearizably. Never rejects. */
  async read(key: string): Promise<void> {
    try {
      this.check(key, await this.map.get(key))
      this.counts.read += 1
    } catch (error) {
      this.faults.push(`read of ${key}: ${String(error)}`)
    }
  }

  /** Reads everything. */
  async readAll(): Promise<void> {
    const left = new Set(this.keys)
    for await (const [key, value] of this.map.entries()) {
      this.check(key, value)
      left.delete(key)
    }
    for (const key of left) this.faults.push(`${key} is lost`)
  }

  private async write(key: string, write: number | undefined, call: () => Promise<unknown>): Promise<boolean> {
    const possible = this.possible.get(key) ?? new Set([undefined])
    this.possible.set(key, possible)

    try {
      await call()
      this.possible.set(key, new Set([write]))
      this.counts.acknowledged += 1
      return true
    } catch (error) {
      const { code, outcome, message } = error as CopycatError
      if (code === 'COPYCAT_QUOTA') this.counts.refused += 1
      else this.faults.push(`write ${write} of ${key}: ${code} ${message}`)
      if (outcome !== 'not-applied') possible.add(write)
      return false
    }
  }

  private check(key: string, value: string | undefined): void {
    const found = value === undefined ? undefined : Number.parseInt(value)
    const possible = this.possible.get(key) ?? new Set([undefined])
    if (!possible.has(found)) this.faults.push(`${key} is ${found}, not ${[...possible].join(' or ')}`)
  }
}
