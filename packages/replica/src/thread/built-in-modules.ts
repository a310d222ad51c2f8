import type { ResourceType } from '@copycat/core'
import { ConfigurationError } from '@copycat/utils'
import { isResourceType } from './load-resources.ts'

type Exports = Readonly<Record<string, unknown>>

/** For each package, a function that gives its exports, or the reason why it was not found. */
type Importers = Readonly<Record<string, () => Promise<Exports | Error>>>

/**
 * Copycat's own packages, from which a thread takes built-in transports, storage and resources. Each import names its package
 * literally, so that a bundler puts it into the bundle of the thread. Most are optional peer dependencies; bundlers accept a
 * missing one because of its `catch`.
 */
const modules: Importers = Object.freeze({
  '@copycat/storage': () => import('@copycat/storage'),
  '@copycat/transport-tcp': () => import('@copycat/transport-tcp').catch(notInstalled),
  '@copycat/transport-ws': () => import('@copycat/transport-ws').catch(notInstalled),
  '@copycat/resources-atomic': () => import('@copycat/resources-atomic').catch(notInstalled),
  '@copycat/resources-collections': () => import('@copycat/resources-collections').catch(notInstalled),
  '@copycat/resources-coordination': () => import('@copycat/resources-coordination').catch(notInstalled),
  '@copycat/resources-jobs': () => import('@copycat/resources-jobs').catch(notInstalled),
})

/** The built-in resource types that a thread can import. */
export interface BuiltInResources {
  readonly types: readonly ResourceType[]
  /** Why each of the other packages could not be imported. */
  readonly failures: readonly string[]
}

/** The exports of one of Copycat's packages. Undefined if `name` is not such a package, or the package is not installed. */
export async function builtInModule(name: string): Promise<Exports | undefined> {
  const loaded = Object.hasOwn(modules, name) ? await modules[name]!() : undefined
  return loaded instanceof Error ? undefined : loaded
}

export async function builtInResources(importers: Importers = modules): Promise<BuiltInResources> {
  const types: ResourceType[] = []
  const failures: string[] = []

  for (const name of Object.keys(importers).filter((each) => each.startsWith('@copycat/resources-'))) {
    const loaded = await importers[name]!()

    // The first line of such an error has the reason, and the others list the importers.
    if (loaded instanceof Error) failures.push(`${name} (${loaded.message.split('\n', 1)[0]})`)
    else types.push(...Object.values(loaded).filter(isResourceType))
  }

  return { types, failures }
}

/** @throws {ConfigurationError} naming `option`. */
export function findBuiltIn({ types, failures }: BuiltInResources, name: string, option: string): ResourceType {
  const found = types.find(({ type }) => type === name)
  if (found !== undefined) return found

  const rule = "must be built in, or be the URL of its module, for thread: 'worker'"
  if (failures.length === 0) throw new ConfigurationError(option, name, rule)

  const message =
    `the member's thread cannot find the resource type '${name}' of option ${option}. `
    + `It could not import ${failures.join(', ')}. `
    + "If one of those packages has the type, add it to your application's dependencies. Otherwise, pass the URL of its module"
  throw new ConfigurationError(option, name, rule, message)
}

function notInstalled(error: unknown): Error {
  const { code, message } = (error ?? {}) as { readonly code?: unknown; readonly message?: unknown }
  if (/MODULE_NOT_FOUND/.test(String(code))) return new Error(String(message))
  throw error
}
