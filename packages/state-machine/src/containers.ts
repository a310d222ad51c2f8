export type ContainerKind = 'array' | 'map' | 'set' | 'object' | 'bare'

/**
 * Classifies a value as a plain object, array, `Map` or `Set`; undefined for anything else. `bare` is an object without a
 * prototype. Instances of classes are none of these, also if the class extends `Map`.
 */
export function containerKind(value: object): ContainerKind | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === Object.prototype) return 'object'
  if (prototype === Array.prototype) return 'array'
  if (prototype === Map.prototype) return 'map'
  if (prototype === Set.prototype) return 'set'
  if (prototype === null) return 'bare'

  // Test runners and `node:vm` run code in another realm, which has its own `Object.prototype` and `Array.prototype`.
  if (Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')) return 'object'
  return Array.isArray(value) && Array.isArray(prototype) ? 'array' : undefined
}
