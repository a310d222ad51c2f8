import { ConfigurationError, messageOf } from '@copycat/utils'
import { moduleUrl } from '@copycat/utils/thread'

/**
 * An object that a thread constructs for itself, because it cannot be sent there: an export of a module, and options that are
 * plain data. A class is constructed with the options, and a function is called with them.
 * @inline
 */
export interface ModuleReference {
  /**
   * A URL, as `new URL('./my-resource.js', import.meta.url)` or `import.meta.resolve('@copycat/transport-tcp')` gives it, or an
   * absolute path, as `require.resolve('@copycat/transport-tcp')` gives it.
   */
  readonly module: URL | string
  /** Name of the export. */
  readonly export: string
  /** Plain data that `structuredClone` can copy. */
  readonly options?: unknown
}

/**
 * The reference as plain data.
 * @param given a reference, or an object that has one as its `moduleReference`.
 * @throws {ConfigurationError} naming `option`.
 */
export function plainReference(given: unknown, option: string): ModuleReference {
  const reference = typeof given === 'object' && given !== null && 'moduleReference' in given ? given.moduleReference : given
  const fields = typeof reference === 'object' && reference !== null ? reference : {}
  const { module, export: name, options } = fields as Partial<ModuleReference>
  if (!(typeof module === 'string' || module instanceof URL) || typeof name !== 'string') {
    throw new ConfigurationError(
      option,
      withoutContent(given),
      'must be built in and have only plain options, or be { module, export, options }, so that the thread can construct it',
    )
  }

  const href = String(module).startsWith('@copycat/') ? module : moduleUrl(module, `${option}.module`)
  return { module: href, export: name, ...(options === undefined ? {} : { options: plainData(options, `${option}.options`) }) }
}

/**
 * A copy of the value.
 * @throws {ConfigurationError} naming `option` when it cannot be sent to a thread.
 */
export function plainData(value: unknown, option: string): unknown {
  try {
    return structuredClone(value)
  } catch {
    const inner =
      typeof value === 'object' && value !== null ? Object.entries(value).find(([, part]) => !isPlain(part)) : undefined
    if (inner === undefined)
      throw new ConfigurationError(option, withoutContent(value), 'must be plain data, because it is sent to another thread')
    throw new ConfigurationError(
      `${option}.${inner[0]}`,
      withoutContent(inner[1]),
      'must be plain data, because it is sent to another thread',
    )
  }
}

/** Errors show only the class of an object, because a transport and its options may hold secrets. */
function withoutContent(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value

  return isPlainObject(value) ? '(hidden)' : `a ${(value as object).constructor.name}`
}

function isPlain(value: unknown): boolean {
  try {
    structuredClone(value)
    return true
  } catch {
    return false
  }
}

/**
 * The exports of a module that the application names.
 * @throws (rejects) {ConfigurationError} naming `option`.
 */
export async function importModule(module: string, option: string): Promise<Readonly<Record<string, unknown>>> {
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ module)) as Record<string, unknown>
  } catch (error) {
    const reason = messageOf(error)
    throw new ConfigurationError(option, module, `must be a module that can be loaded (${reason})`)
  }
}

/** Loads a module by its URL or its name. */
export type Importer = typeof importModule

/**
 * Loads the export that a reference names, without constructing it.
 * @throws (rejects) {ConfigurationError} naming `option`.
 */
export async function loadExport(
  { module, export: name }: ModuleReference,
  option: string,
  importer: Importer = importModule,
): Promise<unknown> {
  const exports = await importer(String(module), `${option}.module`)
  const value = exports[name]
  if (value === undefined)
    throw new ConfigurationError(
      `${option}.export`,
      name,
      `must be an export of ${String(module)}, which exports ${Object.keys(exports).join(', ')}`,
    )

  return value
}

/**
 * Constructs the object of a reference.
 * @param extra defaults for its options, if these are a plain object.
 * @throws (rejects) {ConfigurationError} naming `option`.
 */
export async function load(
  reference: ModuleReference,
  option: string,
  extra: object = {},
  importer?: Importer,
): Promise<unknown> {
  const make = await loadExport(reference, option, importer)
  if (typeof make !== 'function') return make

  const { options } = reference
  const data = options === undefined || isPlainObject(options) ? { ...extra, ...options } : options
  // Arrow functions and methods have no prototype and can only be called. For an ordinary function that returns an object, `new`
  // gives the same.
  return 'prototype' in make && make.prototype !== undefined
    ? Reflect.construct(make, [data])
    : Reflect.apply(make, undefined, [data])
}

/**
 * Whether the value is an object literal, also one of another thread or realm. Arrays, maps and dates have a longer prototype
 * chain.
 */
function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false

  const prototype = Object.getPrototypeOf(value) as object | null
  return prototype === null || Object.getPrototypeOf(prototype) === null
}
