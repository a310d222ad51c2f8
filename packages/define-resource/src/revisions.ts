import { Resource } from '@copycat/core'
import { checkCallback, checkInteger, checkOptions, ConfigurationError } from '@copycat/utils'
import { type AnyDefinition, type AnyHandler, type InputSchema, tableMark } from './definition.ts'
import { InvalidValueError, measure, storedForm } from './plain-value.ts'
import { maxSteps, stepBytes } from './state-store.ts'

/** A command or query of one definition. */
export interface DefinedOperation {
  readonly isQuery: boolean
  readonly handler: AnyHandler
  readonly schema: InputSchema | undefined
  readonly allowedOverQuota: boolean
}

/**
 * One validated definition, which is one code revision of the type. It holds maps, so that no name from a client can find a
 * property of `Object.prototype`.
 */
export interface Revision {
  readonly name: string
  readonly number: number
  /** The initial value of each field in its stored form, or `tableMark` for a table. */
  readonly fields: ReadonlyMap<string, unknown>
  readonly operations: ReadonlyMap<string, DefinedOperation>
  readonly timers: ReadonlyMap<string, AnyHandler>
  readonly events: ReadonlySet<string>
  readonly errors: ReadonlySet<string>
  readonly onSessionEnd: AnyHandler | undefined
  readonly migrate: AnyHandler | undefined
  readonly repair: AnyHandler | undefined
}

/** The property of a defined type that lists its revisions, the oldest first. */
export const revisionsProperty = '~revisions'

/** Valid names of fields, operations, timers and events. They become method names, and parts of keys and operation names. */
const namePattern = /^[A-Za-z_]\w{0,47}$/

/** Operation names that are taken, besides the members of `Resource`: by a defined resource itself, and by `Subscribers`. */
const reservedNames: readonly string[] = ['on', 'then', 'supportsRetention', 'unsubscribe', 'endSubscriptions']

/**
 * Validates a definition.
 * @returns the code revisions of its `follows` chain and its own, the oldest first.
 * @throws {ConfigurationError}
 */
export function revisionsOf(definition: AnyDefinition): readonly Revision[] {
  const [any, hook] = [true as const, checkHandler]
  checkOptions(definition, {
    ...{ name: any, follows: any, state: any, events: any, errors: any, input: any, timers: any, commands: any, queries: any },
    ...{ allowedOverQuota: any, onSessionEnd: hook, migrate: hook, repair: hook },
  })
  const { name, follows, errors = [] } = definition
  if (typeof name !== 'string' || !/^[\w.-]{1,64}$/.test(name))
    throw new ConfigurationError('name', name, 'must be 1 to 64 characters from a-z A-Z 0-9 . _ -')
  if (!isList(errors) || errors.some((code) => !/^(?!COPYCAT_).{1,64}$/.test(code)))
    throw new ConfigurationError('errors', errors, 'must list codes of 1 to 64 characters that do not begin with COPYCAT_')
  for (const option of ['migrate', 'repair'] as const) {
    if (follows === undefined && definition[option] !== undefined)
      throw new ConfigurationError('follows', follows, `must name the definition before this one, or ${option} would never run`)
  }
  const earlier = earlierRevisions(follows)
  const revision: Revision = {
    name,
    number: (typeof follows === 'number' ? follows : (earlier.at(-1)?.number ?? 0)) + 1,
    fields: new Map(entriesOf('state', definition.state).map(([field, initial]) => [field, initialValue(field, initial)])),
    operations: operationsOf(definition),
    timers: new Map(handlersOf('timers', definition.timers ?? {})),
    events: new Set(entriesOf('events', definition.events ?? {}).map(([event]) => event)),
    errors: new Set(errors),
    onSessionEnd: definition.onSessionEnd as AnyHandler | undefined,
    migrate: definition.migrate as AnyHandler | undefined,
    repair: definition.repair as AnyHandler | undefined,
  }
  for (const each of earlier) checkSuccessor(each, revision)
  return [...earlier, revision]
}

function earlierRevisions(follows: AnyDefinition['follows']): readonly Revision[] {
  if (typeof follows === 'number') checkInteger('follows', follows, 1)
  if (typeof follows === 'number' || follows === undefined) return []
  const { [revisionsProperty]: revisions } = Object(follows) as { readonly [revisionsProperty]?: readonly Revision[] }
  if (revisions !== undefined) return revisions
  throw new ConfigurationError('follows', follows, 'must be a result of defineResource, or the number of its revision')
}

function operationsOf({ commands, queries = {}, input = {}, allowedOverQuota = [] }: AnyDefinition): Revision['operations'] {
  const schemas = new Map(entriesOf('input', input) as [string, InputSchema][])
  const operations = new Map<string, DefinedOperation>()
  for (const [option, handlers] of Object.entries({ commands, queries })) {
    for (const [name, handler] of handlersOf(option, handlers)) {
      if (name in Resource.prototype || reservedNames.includes(name) || operations.has(name))
        throw new ConfigurationError(option, name, 'must not have a name that the resource has already')
      const isAllowed = isList(allowedOverQuota) && allowedOverQuota.includes(name)
      operations.set(name, { isQuery: option === 'queries', handler, schema: schemas.get(name), allowedOverQuota: isAllowed })
    }
  }
  for (const [name, schema] of schemas) {
    // A misspelled name would leave its operation without a schema.
    if (!operations.has(name)) throw new ConfigurationError('input', name, 'must have only the names of commands and queries')
    if (typeof (Object(schema) as Partial<InputSchema>)['~standard']?.validate !== 'function')
      throw new ConfigurationError(`input.${name}`, schema, 'must be a Standard Schema, such as one of zod or valibot')
  }
  if (!isList(allowedOverQuota) || allowedOverQuota.some((name) => operations.get(name)?.isQuery !== false))
    throw new ConfigurationError('allowedOverQuota', allowedOverQuota, 'must list names of commands')
  return operations
}

/** Refuses the changes that members with old and new code would not agree on, or that would strand stored state. */
function checkSuccessor(earlier: Revision, later: Revision): void {
  const before = `as in revision ${earlier.number}`
  if (later.name !== earlier.name) throw new ConfigurationError('name', later.name, `must be '${earlier.name}', ${before}`)
  for (const name of earlier.timers.keys()) {
    if (!later.timers.has(name))
      throw new ConfigurationError(`timers.${name}`, undefined, `must have a handler, ${before}, which may have set such timers`)
  }
  for (const [name, initial] of earlier.fields) {
    if (later.fields.has(name) && (later.fields.get(name) === tableMark) !== (initial === tableMark))
      throw new ConfigurationError(
        'state',
        name,
        `must keep this field a ${initial === tableMark ? 'table' : 'value'}, ${before}`,
      )
  }
  for (const [name, { isQuery, allowedOverQuota }] of earlier.operations) {
    const kept = later.operations.get(name)
    if (kept === undefined) continue
    if (kept.isQuery !== isQuery)
      throw new ConfigurationError(isQuery ? 'commands' : 'queries', name, `must keep the kind of this operation, ${before}`)
    if (kept.allowedOverQuota !== allowedOverQuota)
      throw new ConfigurationError(
        'allowedOverQuota',
        name,
        `must stay ${before} for this command; add a command with a new name`,
      )
  }
}

function initialValue(field: string, value: unknown): unknown {
  if (value === tableMark) return value
  try {
    return storedForm(value, measure(value, maxSteps * stepBytes))
  } catch (error) {
    const rule = error instanceof InvalidValueError ? error.rule : 'is too large for an initial value: fill a table() by commands'
    throw new ConfigurationError(`state.${field}`, value, rule, `state.${field} ${rule}`)
  }
}

function handlersOf(option: string, handlers: unknown): [string, AnyHandler][] {
  const entries = entriesOf(option, handlers)
  for (const [name, handler] of entries) checkHandler(`${option}.${name}`, handler)
  return entries as [string, AnyHandler][]
}

function checkHandler(option: string, handler: unknown): void {
  checkCallback(option, handler)
  const refuse = (rule: string): never => {
    throw new ConfigurationError(option, handler, rule, `${option} ${rule}`)
  }
  if (Object.prototype.toString.call(handler) === '[object AsyncFunction]')
    refuse('must not be async, because every member runs it: await in the caller, and pass the result as input')
  if ((handler as AnyHandler).length > 2) refuse('takes one input: pass an object, as in (c, { a, b })')
}

function entriesOf(option: string, value: unknown): [string, unknown][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ConfigurationError(option, value, 'must be an object')
  const entries = Object.entries(value)
  for (const [name] of entries) {
    if (!namePattern.test(name) || name === '__proto__')
      throw new ConfigurationError(option, name, 'must have names of up to 48 letters, digits and _ that begin with no digit')
  }
  return entries
}

function isList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}
