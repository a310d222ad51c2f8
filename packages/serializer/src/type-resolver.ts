import type { BuiltinType } from './builtin-type.ts'
import type { Type, TypeOptions, TypeSerializer, TypeSerializerFactory } from './type-serializer.ts'

/** The methods of a `Serializer` that register types. */
export interface TypeRegistrar {
  /** Registers a class, as `Serializer.register` does. Throws `RegistrationError` if the class or its id is taken. */
  register<T>(type: Type<T>, id?: number): this
  register<T>(type: Type<T>, typeSerializer: TypeSerializer<T> | TypeSerializerFactory<T>, id?: number): this
  register<T>(type: Type<T>, options: TypeOptions<T>): this
  /** Lets each resolver register its types, in order. */
  resolve(...resolvers: readonly TypeResolver[]): this
  /** Only for the resolvers of this package. */
  addBuiltins(types: readonly BuiltinType[]): void
}

/** A bundle of registrations. A library can export one for the users of its types. */
export interface TypeResolver {
  /**
   * Calls `serializer.register` for each type.
   * @throws {RegistrationError} if a class, an id or a name is already registered.
   */
  resolve(serializer: TypeRegistrar): void
}
