import {
  afterCommands,
  type Call,
  type Changes,
  type DefinitionCode,
  type Draft,
  type DraftOrigin,
  encodeValue,
  markValue,
  migrateOperation,
  rowCountKey,
  versionKey,
} from '@copycat/defined-state'
import { UnknownOperationError } from '@copycat/protocol'
import type { CheckedDefinition } from './checked-definition.ts'
import { DefinedDraft, type RunnableDefinition } from './defined-draft.ts'
import { failureOf } from './errors.ts'
import { declaredKey } from './field-marks.ts'
import { HandlerContext } from './handler-context.ts'
import { receivedInput } from './input.ts'
import { type DefinedCommand, type DefinedQuery, operationOf, OperationTypes } from './operations.ts'

/** A definition as replicas use it: it validates what clients send, and starts the drafts in which handlers run. */
export class DefinedCode implements DefinitionCode, RunnableDefinition {
  readonly definition: CheckedDefinition
  readonly version: number
  readonly context: HandlerContext
  readonly operations: OperationTypes
  readonly initial: Changes
  readonly usedPaths: readonly string[]

  constructor(definition: CheckedDefinition) {
    const { version, values, tables } = definition
    this.definition = definition
    this.version = version
    this.usedPaths = Array.from(definition.uses.values(), ({ path }) => path)
    this.context = new HandlerContext(definition)
    this.operations = new OperationTypes(definition)

    const counts = Array.from(tables, (table) => [rowCountKey(table), encodeValue(0)] as const)
    const fields = new Map([...values, ...counts])
    const writes = new Map([[versionKey, encodeValue(version)], [declaredKey(fields.keys()), markValue], ...fields])
    this.initial = { writes, events: [] }
  }

  has(operation: string): boolean {
    return this.operations.queries.has(operation) || this.operations.commands.has(operation)
  }

  isAllowedOverQuota(operation: string): boolean {
    return operation === migrateOperation || this.definition.operations.get(operation)?.allowedOverQuota === true
  }

  callOf(operation: string, fields: unknown, isQuery: boolean): Call {
    try {
      if (operation === migrateOperation && !isQuery) return { name: operation, input: undefined }

      const sent = Object(fields) as DefinedQuery
      const hasCommands = isQuery && operation.endsWith(afterCommands)
      const name = hasCommands ? operation.slice(0, -afterCommands.length) : operation
      const { after, skipped, run, isRepeated } = sent
      if (hasCommands ? !hasValidCommands(sent) : isQuery && after !== undefined)
        throw new UnknownOperationError(`the query '${name}' is malformed`)

      const input = receivedInput(name, operationOf(this.definition, name, isQuery).schema, sent)
      if (isQuery) return { name, input, isRepeated: isRepeated === true, ...(after && { after, skipped, run }) }

      const { traceContext } = Object(fields) as DefinedCommand
      return typeof traceContext === 'string' ? { name, input, traceContext } : { name, input }
    } catch (error) {
      throw failureOf(error)
    }
  }

  draft(origin: DraftOrigin): Draft {
    return new DefinedDraft(this, origin)
  }

  /** 0, because all resources of the type share this object: it must not count towards the memory of any of them. */
  memoryBytes(): number {
    return 0
  }
}

function hasValidCommands({ after, skipped = 0, run = 0 }: DefinedQuery): boolean {
  return (
    Array.isArray(after) && after.every(Array.isArray) && [skipped, run].every((each) => Number.isSafeInteger(each) && each >= 0)
  )
}
