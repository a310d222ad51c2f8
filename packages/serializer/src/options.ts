import { checkBoolean, checkInteger, checkOptions, definedOptions, type OptionRules } from '@copycat/utils'
import { BuiltinTypeResolver } from './builtin-type-resolver.ts'
import { PrimitiveTypeResolver } from './primitive-type-resolver.ts'
import type { TypeResolver } from './type-resolver.ts'

/** Settings of a `Serializer`. */
export interface SerializerOptions {
  /**
   * Deepest allowed nesting of arrays, objects, collections and instances, for writing and reading. Without
   * {@link keepReferences}, this also stops a value that contains itself. From 1 to 250: each level needs some of the stack.
   * @default 100
   */
  maxDepth?: number
  /**
   * Largest size of a value in bytes, for writing and reading; `Infinity` for no limit. If it is too high, a single value can use
   * up the memory, for example one whose shared parts are written repeatedly. At least 64.
   * @default 67_108_864
   */
  maxSize?: number
  /**
   * Whether an object that occurs twice is written only once. It is then one object again after reading, and a value may contain
   * itself. But equal values may then have different bytes, so do not use this for keys. It only affects writing.
   *
   * Even with this option, an instance that a `TypeSerializer` encodes can't refer to itself.
   * @default false
   */
  keepReferences?: boolean
  /**
   * The types that are known from the start. With an empty list, these are only null, undefined, booleans, numbers, strings,
   * bigints, dates, Uint8Arrays, arrays and plain objects.
   * @default [new PrimitiveTypeResolver(), new BuiltinTypeResolver()]
   */
  resolvers?: readonly TypeResolver[]
}

// Decides replicated state.
export const defaultSerializerOptions: Readonly<Required<SerializerOptions>> = Object.freeze({
  maxDepth: 100,
  maxSize: 64 * 1024 * 1024,
  keepReferences: false,
  resolvers: Object.freeze([new PrimitiveTypeResolver(), new BuiltinTypeResolver()]),
})

const optionRules: OptionRules<SerializerOptions> = { maxDepth: true, maxSize: true, keepReferences: true, resolvers: true }

/**
 * Fills in the defaults.
 * @throws {ConfigurationError} for an invalid option.
 */
export function resolveSerializerOptions(options: SerializerOptions = {}): Readonly<Required<SerializerOptions>> {
  checkOptions(options, optionRules, 'new Serializer(options)')
  const resolved = { ...defaultSerializerOptions, ...definedOptions(options) }

  checkInteger('maxDepth', resolved.maxDepth, 1, 250)
  if (resolved.maxSize !== Infinity) checkInteger('maxSize', resolved.maxSize, 64, Number.MAX_SAFE_INTEGER)
  checkBoolean('keepReferences', resolved.keepReferences)

  return Object.freeze(resolved)
}
