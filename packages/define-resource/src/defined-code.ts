import {
  afterCommands,
  type Call,
  type Changes,
  type DefinitionCode,
  type Draft,
  type DraftOrigin,
  encodeValue,
  migrateOperation,
  rowCountKey,
  versionKey,
} from '@copycat/defined-state'
import { UnknownOperationError } from '@copycat/protocol'
import type { CheckedDefinition } from './checked-definition.ts'
import { DefinedDraft, type RunnableDefinition } from './defined-draft.ts'
import { findDroppedField } from './dropped-field.ts'
import { failureOf } from './errors.ts'
import { HandlerContext } from './handler-context.ts'
import { isFinal, receivedInput } from './input.ts'
import { type DefinedQuery, operationOf, OperationTypes } from './operations.ts'

/** A definition as replicas use it: it validates what clients send, and starts the drafts in which handlers run. */
export class DefinedCode implements DefinitionCode, RunnableDefinition {
  readonly definition: CheckedDefinition
  readonly version: number
  readonly context: HandlerContext
  readonly operations: OperationTypes
  readonly initial: Changes

  constructor(definition: CheckedDefinition) {
    const { version, values, tables } = definition
    this.definition = definition
    this.version = version
    this.context = new HandlerContext(definition)
    this.operations = new OperationTypes(definition)

    const counts = Array.from(tables, (table) => [rowCountKey(table), encodeValue(0)] as const)
    this.initial = { writes: new Map([[versionKey, encodeValue(version)], ...values, ...counts]), events: [] }
  }

  has(operation: string): boolean {
    return this.operations.queries.has(operation) || this.operations.commands.has(operation)
  }

  isAllowedOverQuota(operation: string): boolean {
    return operation === migrateOperation || this.definition.operations.get(operation)?.allowedOverQuota === true
  }

  callOf(operation: string, fields: unknown, isQuery: boolean): Call {
    try {
      const { input, after, isRepeated } = Object(fields) as Partial<DefinedQuery>
      if (!isQuery)
        return operation === migrateOperation ? { name: operation, input: undefined } : this.checked(operation, input, false)

      const hasCommands = operation.endsWith(afterCommands)
      const name = hasCommands ? operation.slice(0, -afterCommands.length) : operation
      if (hasCommands ? !Array.isArray(after) : after !== undefined)
        throw new UnknownOperationError(`the query '${name}' is malformed`)

      const commands = after?.map(([command, commandInput]) => this.checked(command, commandInput, false))
      return { ...this.checked(name, input, true), isRepeated: isRepeated === true, ...(commands && { after: commands }) }
    } catch (error) {
      throw failureOf(error)
    }
  }

  findDroppedField({ name, input: output }: Call, fields: unknown): { name: string; isExpected: boolean } | undefined {
    const schema = this.definition.operations.get(name)?.schema
    if (schema === undefined) return undefined

    try {
      const { input } = Object(fields) as Partial<DefinedQuery>
      const field = findDroppedField(input, output)
      if (field === undefined) return undefined

      // A caller with this schema sends a final output in place of its input, so it would not have sent the field.
      return { name: field, isExpected: !isFinal(name, schema, output) }
    } catch {
      // A transform may return an object whose getters throw, and the call must not fail because of a warning.
      return undefined
    }
  }

  draft(origin: DraftOrigin): Draft {
    return new DefinedDraft(this, origin)
  }

  /** 0, because all resources of the type share this object: it must not count towards the memory of any of them. */
  memoryBytes(): number {
    return 0
  }

  private checked(name: string, input: unknown, isQuery: boolean): Call {
    return { name, input: receivedInput(name, operationOf(this.definition, name, isQuery).schema, input) }
  }
}
