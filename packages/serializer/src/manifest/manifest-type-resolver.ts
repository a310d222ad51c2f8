import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { RegistrationError } from '../errors.ts'
import { decoratedOptions } from '../serialize-with.ts'
import type { Serializer } from '../serializer.ts'
import type { TypeResolver } from '../type-resolver.ts'
import type { Type } from '../type-serializer.ts'
import { listingPackages } from './listing-packages.ts'
import type { ListingPackage } from './listing-packages.ts'

/** An export of a listed module that can be registered. */
type Listed = TypeResolver | Type

/**
 * Registers the types that packages list in their manifests, like Java's ServiceLoader. It loads modules of these packages, so it
 * only considers the dependencies of the application.
 */
export class ManifestTypeResolver implements TypeResolver {
  /** Names of the packages that list types, in the order of registration. */
  readonly packages: readonly string[]
  readonly #listed: readonly Listed[]

  private constructor(packages: readonly string[], listed: readonly Listed[]) {
    this.packages = packages
    this.#listed = listed
  }

  /**
   * Reads the manifests and loads the listed modules of these packages: the package of `from`, its dependencies, and the
   * dependencies of those that list types. The order is always by name.
   * @param from a module (`import.meta.url`) or a folder.
   * @throws {RegistrationError} with the name of the package, if a manifest is invalid, or a module cannot be loaded or exports
   * no types.
   */
  static async load(from: string | URL): Promise<ManifestTypeResolver> {
    const packages = await listingPackages(from)

    // A type may be exported twice, also by different modules.
    const listed = new Set<Listed>()
    for (const one of packages) {
      for (const entry of one.types) for (const type of await importTypes(one, entry)) listed.add(type)
    }

    return new ManifestTypeResolver(
      packages.map(({ name }) => name),
      [...listed],
    )
  }

  resolve(serializer: Serializer): void {
    for (const one of this.#listed) {
      if (isResolver(one)) serializer.resolve(one)
      else serializer.register(one)
    }
  }
}

async function importTypes({ name, directory }: ListingPackage, entry: string): Promise<Listed[]> {
  const file = path.resolve(directory, entry)
  if (!entry.startsWith('./') || !file.startsWith(directory + path.sep)) {
    throw new RegistrationError(
      `package ${name} lists ${entry}, which is not a module of this package: a path must start with ./`,
    )
  }

  let exported: Readonly<Record<string, unknown>>
  try {
    exported = (await import(pathToFileURL(file).href)) as Readonly<Record<string, unknown>>
  } catch (cause) {
    throw new RegistrationError(`module ${entry} of package ${name} cannot be loaded`, cause)
  }

  const listed = Object.values(exported).filter(isListed)
  if (listed.length === 0)
    throw new RegistrationError(`module ${entry} of package ${name} exports no class with serializeWith and no TypeResolver`)
  return listed
}

function isListed(value: unknown): value is Listed {
  if (typeof value === 'function') return decoratedOptions(value) !== undefined
  return isResolver(value)
}

function isResolver(value: unknown): value is TypeResolver {
  return typeof value === 'object' && value !== null && typeof (value as Partial<TypeResolver>).resolve === 'function'
}
