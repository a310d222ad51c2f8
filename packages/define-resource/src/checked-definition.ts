import { inTransaction, isResourcePath, type Transactional } from '@copycat/core'
import { encodeState } from '@copycat/defined-state'
import { TooLargeError } from '@copycat/protocol'
import { checkCallback, checkInteger, checkOptions, ConfigurationError } from '@copycat/utils'
import type { UsedResource } from './context-types.ts'
import { type AnyDefinition, type AnyHandler, type InputSchema, tableMark, type TableMigration } from './definition.ts'
import { InvalidValueError, measure } from './plain-value.ts'
import { maxSteps, stepBytes } from './state-store.ts'

/** A command or query of one definition. */
export interface DefinedOperation {
  readonly isQuery: boolean
  readonly handler: AnyHandler
  readonly schema: InputSchema | undefined
  readonly allowedOverQuota: boolean
}

/** A validated definition. It holds maps, so that no name from a client can find a property of `Object.prototype`. */
export interface CheckedDefinition {
  readonly name: string
  readonly version: number
  /** The encoded initial value of each field that is no table. */
  readonly values: ReadonlyMap<string, string>
  readonly tables: ReadonlySet<string>
  readonly operations: ReadonlyMap<string, DefinedOperation>
  readonly timers: ReadonlyMap<string, AnyHandler>
  readonly events: ReadonlySet<string>
  readonly errors: ReadonlySet<string>
  readonly uses: ReadonlyMap<string, UsedResource>
  readonly onSessionEnd: AnyHandler | undefined
  /** By the version to which each leads. */
  readonly migrations: ReadonlyMap<number, AnyHandler | TableMigration>
}

/** Valid names of fields, operations, timers and events. They become method names, and parts of keys and operation names. */
const namePattern = /^[A-Za-z_]\w{0,47}$/

/** The names that no command or query may have, as `commands` documents. Adding one would stop an application that uses it. */
const reservedNames: readonly string[] = [
  // Members of a defined resource. With a `then`, it would be mistaken for a promise.
  'on',
  'path',
  'withOptions',
  'waitUntilCreated',
  'supportsRetention',
  'then',
  // The operations of `Subscribers`.
  'subscribe',
  'unsubscribe',
  'endSubscriptions',
  // Members of `Object.prototype`.
  'constructor',
  'hasOwnProperty',
  'isPrototypeOf',
  'propertyIsEnumerable',
  'toLocaleString',
  'toString',
  'valueOf',
  '__proto__',
  '__defineGetter__',
  '__defineSetter__',
  '__lookupGetter__',
  '__lookupSetter__',
]

/**
 * Validates a definition.
 * @throws {ConfigurationError}
 */
export function checkDefinition(definition: AnyDefinition): CheckedDefinition {
  checkOptions(definition, {
    name: true,
    version: true,
    state: true,
    events: true,
    errors: true,
    uses: true,
    input: true,
    timers: true,
    commands: true,
    queries: true,
    allowedOverQuota: true,
    onSessionEnd: checkHandler,
    migrations: true,
  })

  const { name, version = 1, migrations = {}, errors = [] } = definition
  if (typeof name !== 'string' || !/^[\w.-]{1,64}$/.test(name))
    throw new ConfigurationError('name', name, 'must be 1 to 64 characters from a-z A-Z 0-9 . _ -')
  if (!isList(errors) || errors.some((code) => !/^(?!COPYCAT_).{1,64}$/.test(code)))
    throw new ConfigurationError('errors', errors, 'must list codes of 1 to 64 characters that do not start with COPYCAT_')
  checkInteger('version', version, 1)

  const fields = checkEntries('state', definition.state)
  const tables = new Set(fields.flatMap(([field, value]) => (value === tableMark ? [field] : [])))
  return {
    name,
    version,
    values: new Map(fields.flatMap(([field, value]) => (value === tableMark ? [] : [[field, initialValue(field, value)]]))),
    tables,
    operations: checkOperations(definition),
    timers: new Map(checkHandlers('timers', definition.timers ?? {})),
    events: new Set(checkEntries('events', definition.events ?? {}).map(([event]) => event)),
    errors: new Set(errors),
    uses: checkUses(definition.uses ?? {}),
    onSessionEnd: definition.onSessionEnd as AnyHandler | undefined,
    migrations: checkMigrations(migrations, version, tables),
  }
}

function checkUses(uses: unknown): CheckedDefinition['uses'] {
  const checked = new Map<string, UsedResource>()

  for (const [name, used] of checkEntries('uses', uses)) {
    const option = `uses.${name}`
    if (typeof used !== 'object' || used === null) throw new ConfigurationError(option, used, 'must be { path, type }')
    checkOptions(used, { path: true, type: true }, option)

    const { path, type } = used as UsedResource
    if (!isResourcePath(path)) throw new ConfigurationError(`${option}.path`, path, 'must be the path of a resource')
    if (checked.values().some((other) => other.path === path))
      throw new ConfigurationError(`${option}.path`, path, 'must be used under one name only')

    const prototype = typeof type === 'function' ? (type.prototype as Partial<Transactional<unknown>> | undefined) : undefined
    if (typeof prototype?.[inTransaction] !== 'function')
      throw new ConfigurationError(`${option}.type`, type, 'must be a resource class that supports transactions')
    if ('~definition' in type)
      throw new ConfigurationError(`${option}.type`, type.type, 'must not be another definition: add a job whose worker calls it')

    checked.set(name, { path, type })
  }

  return checked
}

function checkMigrations(migrations: unknown, version: number, tables: ReadonlySet<string>): CheckedDefinition['migrations'] {
  const rule = 'must be an object whose keys are the target versions, from 2 up to the version option'
  if (typeof migrations !== 'object' || migrations === null || Array.isArray(migrations))
    throw new ConfigurationError('migrations', migrations, rule)

  const entries = Object.entries(migrations).map(([to, migration]: [string, unknown]) => {
    if (!/^[1-9]\d*$/.test(to) || Number(to) < 2 || Number(to) > version) throw new ConfigurationError('migrations', to, rule)
    checkMigration(`migrations.${to}`, migration, tables)
    return [Number(to), migration as AnyHandler | TableMigration] as const
  })
  return new Map(entries)
}

function checkMigration(option: string, migration: unknown, tables: ReadonlySet<string>): void {
  const rule = 'must be a function of c alone, { table, row } or { table, keep }'

  if (typeof migration !== 'object' || migration === null) {
    checkHandler(option, migration)
    if ((migration as AnyHandler).length > 1) throw new ConfigurationError(option, migration, rule, `${option} ${rule}`)
    return
  }

  checkOptions(migration, { table: true, row: checkHandler, keep: checkHandler }, option)
  const { table, row, keep } = migration as TableMigration
  if ((row === undefined) === (keep === undefined)) throw new ConfigurationError(option, migration, rule, `${option} ${rule}`)
  if (!tables.has(table)) throw new ConfigurationError(`${option}.table`, table, 'must name a table of the state')
}

function checkOperations({
  commands,
  queries = {},
  input = {},
  allowedOverQuota = [],
}: AnyDefinition): CheckedDefinition['operations'] {
  const schemas = new Map(checkEntries('input', input) as [string, InputSchema][])
  const operations = new Map<string, DefinedOperation>()

  for (const [option, handlers] of Object.entries({ commands, queries })) {
    for (const [name, handler] of checkHandlers(option, handlers)) {
      if (reservedNames.includes(name) || operations.has(name))
        throw new ConfigurationError(option, name, 'must not use a name that the resource already has')

      const isAllowed = isList(allowedOverQuota) && allowedOverQuota.includes(name)
      operations.set(name, { isQuery: option === 'queries', handler, schema: schemas.get(name), allowedOverQuota: isAllowed })
    }
  }

  for (const [name, schema] of schemas) {
    // A misspelled name would leave its operation without a schema.
    if (!operations.has(name)) throw new ConfigurationError('input', name, 'must contain only the names of commands and queries')
    if (typeof (Object(schema) as Partial<InputSchema>)['~standard']?.validate !== 'function')
      throw new ConfigurationError(`input.${name}`, schema, 'must be a Standard Schema, such as a zod or valibot schema')
  }

  if (!isList(allowedOverQuota) || allowedOverQuota.some((name) => operations.get(name)?.isQuery !== false))
    throw new ConfigurationError('allowedOverQuota', allowedOverQuota, 'must list command names')

  return operations
}

function initialValue(field: string, value: unknown): string {
  const path = `state.${field}`
  try {
    measure(value, maxSteps * stepBytes)
    return encodeState(value, () => path)
  } catch (error) {
    const refusal = (message: string): Error => new ConfigurationError(path, value, 'must be a value that can be stored', message)
    if (error instanceof InvalidValueError) throw refusal(`${path}${error.path} ${error.rule}`)
    if (error instanceof TooLargeError)
      throw refusal(`${path} is too large for an initial value: use a table() and fill it with commands`)
    throw error instanceof TypeError ? refusal(error.message) : error
  }
}

function checkHandlers(option: string, handlers: unknown): [string, AnyHandler][] {
  const entries = checkEntries(option, handlers)
  for (const [name, handler] of entries) checkHandler(`${option}.${name}`, handler)
  return entries as [string, AnyHandler][]
}

function checkHandler(option: string, handler: unknown): void {
  checkCallback(option, handler)

  const refuse = (rule: string): never => {
    throw new ConfigurationError(option, handler, rule, `${option} ${rule}`)
  }
  if (Object.prototype.toString.call(handler) === '[object AsyncFunction]')
    refuse('must not be async: await in the caller, and pass the result as input')
  if (Object.prototype.toString.call(handler).endsWith('GeneratorFunction]')) refuse('must not be a generator')
  if ((handler as AnyHandler).length > 2) refuse('takes one input: pass an object, as in (c, { a, b })')
}

function checkEntries(option: string, value: unknown): [string, unknown][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ConfigurationError(option, value, 'must be an object')

  const entries = Object.entries(value)
  for (const [name] of entries) {
    if (!namePattern.test(name) || name === '__proto__')
      throw new ConfigurationError(
        option,
        name,
        'must have names of up to 48 letters, digits and _ that do not start with a digit',
      )
  }

  return entries
}

function isList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}
