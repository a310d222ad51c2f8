import { checkOptions, type OptionRules } from '@copycat/utils'
import type { Type, TypeOptions } from './type-serializer.ts'

// A global symbol, so that another copy of this package finds the options too.
const key = Symbol.for('copycat.serializeWith')

export const typeOptionRules: OptionRules<TypeOptions> = {
  id: true,
  name: true,
  serializer: true,
  factory: true,
  pool: true,
  fields: true,
}

/**
 * A class decorator with the options for registration. Then `serializer.register(Point)` needs no further options, and a
 * `ManifestTypeResolver` finds the class among the exports of its module. The decorator itself does not register the class.
 *
 * It works with standard decorators and with TypeScript's older ones. Without decorators, call it as a function:
 * `serializeWith({ id: 1000 })(Point)`.
 *
 * @example
 * \@serializeWith({ id: 1000 })
 * class Point { x = 0 }
 */
export function serializeWith<T>(options: TypeOptions<T>): (type: Type<T>, context?: ClassDecoratorContext) => void {
  checkOptions(options, typeOptionRules, 'serializeWith(options)')
  return (type) => void Object.defineProperty(type, key, { value: Object.freeze({ ...options }), configurable: true })
}

/** Returns the options that {@link serializeWith} has set for this class. They do not apply to subclasses. */
export function decoratedOptions(type: object): TypeOptions | undefined {
  return Object.hasOwn(type, key) ? (type as { [key]: TypeOptions })[key] : undefined
}
