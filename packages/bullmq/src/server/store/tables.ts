import { textField, versionedMapOf } from '@copycat/kit'
import type { VersionedMap } from '@copycat/state-machine'

export function textTable(): VersionedMap<string> {
  return versionedMapOf(textField)
}

/** The table key of a job, scheduler or other record with this id in this queue. */
export function keyOf(queue: string, id: string): string {
  return `${queue}\0${id}`
}

/** The exclusive upper bound of all keys that begin with `prefix`. The last character of `prefix` must be ASCII. */
export function endOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
}
