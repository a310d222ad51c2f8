/**
 * Replicated collections.
 *
 * @example
 * const users = await copycat.create('/users', DistributedMap<string, { name: string }>)
 * await users.set('ada', { name: 'Ada Lovelace' })
 * await users.get('ada') // { name: 'Ada Lovelace' }
 * for await (const [id, user] of users) console.log(id, user.name)
 *
 * @packageDocumentation
 */
export { DistributedMap } from './distributed-map.ts'
export { DistributedMultiMap } from './distributed-multi-map.ts'
export type { MultiMapChange } from './distributed-multi-map.ts'
export { DistributedQueue } from './distributed-queue.ts'
export { DistributedSet } from './distributed-set.ts'
export { DistributedSortedMap } from './distributed-sorted-map.ts'
export type { RangeOptions } from './sorted-map/key-range.ts'
export type { LocalMap, LocalSet } from './map/local-collections.ts'
export type { IterationOptions } from './map/map-pages.ts'
export type { VersionedEntry } from './map/map-resource.ts'
export type { ChangePosition, MapChange, MapGap, WatchOptions } from './map/map-watch.ts'
