import { definedOptions, temporalTypeOf } from '@copycat/utils'
import { PortableSuppressedError } from '@copycat/utils/internal'
import type { BuiltinType } from './builtin-type.ts'
import { builtinClasses, objectType } from './builtin-classes.ts'
import { RegistrationError } from './errors.ts'
import { maxId, maxReservedId, minReservedId } from './format.ts'
import { primitiveTypes } from './primitive-types.ts'
import { registeredClass } from './registered-class.ts'
import type { RegisteredClass } from './registered-class.ts'
import { decoratedOptions } from './serialize-with.ts'
import type { Type, TypeOptions } from './type-serializer.ts'

/** Prototypes of all built-in classes that need no registration, whether or not a particular serializer has enabled them. */
const builtinPrototypes: ReadonlySet<unknown> = new Set<unknown>([
  Object.prototype,
  Array.prototype,
  Uint8Array.prototype,
  Date.prototype,
  globalThis.Buffer?.prototype,
  ...[...primitiveTypes, ...builtinClasses].flatMap(({ prototypes }) => prototypes),
])

/** The classes that a serializer knows, by prototype, and by id or name. */
export class TypeRegistry {
  readonly #byPrototype = new Map<object, RegisteredClass>()
  readonly #byId = new Map<number, RegisteredClass>()
  readonly #byName = new Map<string, RegisteredClass>()
  readonly #builtinByPrototype = new Map<object, BuiltinType>()
  readonly #builtinByTemporalType = new Map<string, BuiltinType>()
  readonly #builtinById = new Map<number, BuiltinType>([[objectType.id, objectType]])

  /** Adds built-in types to the existing ones. */
  addBuiltins(types: readonly BuiltinType[]): void {
    for (const type of types) {
      this.#builtinById.set(type.id, type)
      if (type.temporalType !== undefined) this.#builtinByTemporalType.set(type.temporalType, type)
      for (const prototype of type.prototypes) this.#builtinByPrototype.set(prototype, type)
    }
  }

  /**
   * Adds a class. Options of its decorator apply unless they are in `explicit`.
   * @throws {RegistrationError} if the class, the id or the name is already registered, the id is reserved or invalid, the class
   * is built in, or options
   * contradict each other.
   */
  add(type: Type, explicit: TypeOptions): void {
    if (typeof type !== 'function' || typeof type.prototype !== 'object' || type.prototype === null) {
      throw new RegistrationError(
        `only a class can be registered, not ${typeof type === 'function' ? `the function ${type.name}` : String(type)}`,
      )
    }
    if (!mayBeRegistered(type, explicit)) throw new RegistrationError(`${type.name} is built in and needs no registration`)
    if (this.#byPrototype.has(type.prototype as object)) throw new RegistrationError(`class ${type.name} is already registered`)

    const registered = registeredClass(type, { ...decoratedOptions(type), ...definedOptions(explicit) }, builtinPrototypes)
    const { id, name } = registered
    if (id === undefined) this.#checkName(name)
    else this.#checkId(name, id)

    this.#byPrototype.set(registered.prototype, registered)
    if (id === undefined) this.#byName.set(name, registered)
    else this.#byId.set(id, registered)
  }

  withPrototype(prototype: object): RegisteredClass | undefined {
    return this.#byPrototype.get(prototype)
  }

  withId(id: number): RegisteredClass | undefined {
    return this.#byId.get(id)
  }

  withName(name: string): RegisteredClass | undefined {
    return this.#byName.get(name)
  }

  builtinWithPrototype(prototype: object): BuiltinType | undefined {
    return this.#builtinByPrototype.get(prototype)
  }

  /** The type of Temporal that has this prototype, in any realm or polyfill. */
  temporalWithPrototype(prototype: object): BuiltinType | undefined {
    const name = temporalTypeOfPrototype(prototype)
    return name === undefined ? undefined : this.#builtinByTemporalType.get(name)
  }

  builtinWithId(id: number): BuiltinType | undefined {
    return this.#builtinById.get(id)
  }

  #checkName(name: string): void {
    if (name === '') throw new RegistrationError('a class without a name needs an id')
    if (this.#byName.has(name)) throw new RegistrationError(`another class already has the name ${name}: give one of them an id`)
  }

  #checkId(name: string, id: number): void {
    if (!Number.isInteger(id) || id < 0 || id > maxId)
      throw new RegistrationError(`id ${id} of ${name} is not an integer from 0 to ${maxId}`)
    if (id >= minReservedId && id <= maxReservedId) {
      throw new RegistrationError(
        `id ${id} of ${name} is reserved: built-in types have the ids ${minReservedId} to ${maxReservedId}`,
      )
    }

    const holder = this.#byId.get(id)
    if (holder !== undefined) throw new RegistrationError(`id ${id} of ${name} already belongs to ${holder.name}`)
  }
}

/** Stored values may need an application's own encoding of a type that revision 1 lacks, so that one comes first. */
function mayBeRegistered({ prototype }: Type, { serializer }: TypeOptions): boolean {
  if (prototype === PortableSuppressedError.prototype) return true
  if (prototype === Float16Array.prototype || temporalTypeOfPrototype(prototype as object) !== undefined)
    return serializer !== undefined
  return !builtinPrototypes.has(prototype)
}

/** A subclass only inherits the tag, and would lose its own fields. */
function temporalTypeOfPrototype(prototype: object): string | undefined {
  return Object.hasOwn(prototype, Symbol.toStringTag) ? temporalTypeOf(prototype) : undefined
}
