const prefix = 'Temporal.'

/**
 * The name of a Temporal value's type, such as `Instant`, or `undefined` for any other value. It goes by the value's tag, so it
 * also knows values of other realms and of polyfills, and works where there is no `Temporal`.
 */
export function temporalTypeOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined

  const tag: unknown = Reflect.get(value, Symbol.toStringTag)
  return typeof tag === 'string' && tag.startsWith(prefix) ? tag.slice(prefix.length) : undefined
}
