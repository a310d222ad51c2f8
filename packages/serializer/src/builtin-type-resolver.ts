import { builtinClasses } from './builtin-classes.ts'
import { temporalTypes } from './temporal-types.ts'
import type { TypeResolver, TypeRegistrar } from './type-resolver.ts'

/** Adds Map, Set, the built-in errors, RegExp, URL and Temporal's types. Every serializer has it by default. */
export class BuiltinTypeResolver implements TypeResolver {
  resolve(serializer: TypeRegistrar): void {
    serializer.addBuiltins([...builtinClasses, ...temporalTypes])
  }
}
