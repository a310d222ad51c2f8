import { countField, numberKey, recordField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'

/** Where a bucket is in the table of all windows' buckets. */
interface BucketKey {
  readonly key: number
  readonly number: number
}

const bucketKeyField = recordField<BucketKey>({ key: countField, number: countField })

/** Finds the buckets of one rate window. */
export class BucketIndex {
  private readonly keys = versionedMapOf(bucketKeyField)

  get parts(): Snapshottable[] {
    return [this.keys]
  }

  /** In the order in which they were made. */
  bucketsOf(name: string): BucketKey[] {
    const prefix = prefixOf(name)
    const found: BucketKey[] = []
    for (const [key, bucket] of this.keys.entries(prefix)) {
      if (!key.startsWith(prefix)) break
      found.push(bucket)
    }
    return found
  }

  set(name: string, bucket: BucketKey): void {
    this.keys.set(prefixOf(name) + numberKey(bucket.number), bucket)
  }

  delete(name: string, number: number): void {
    this.keys.delete(prefixOf(name) + numberKey(number))
  }
}

/** The length keeps one name from being the prefix of another. */
function prefixOf(name: string): string {
  return numberKey(name.length) + name
}
