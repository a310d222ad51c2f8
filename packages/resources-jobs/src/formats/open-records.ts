import type { BufferOutput } from '@copycat/buffer'
import {
  bytesField,
  decodeField,
  encodeField,
  type FieldCodec,
  type Fields,
  flagField,
  listField,
  recordField,
} from '@copycat/kit'
import { UnknownOperationError } from '@copycat/protocol'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { nameField } from './fields.ts'

// An open record can gain fields in later releases. Its first fields have a fixed codec. They are followed by a list of the added
// fields that aren't undefined, each with its name and length, so that a reader can get past one that it doesn't know.
// A released field keeps its name and its codec. If it needs other values, add another field.

/** The fields of `T`, each of which may be left out. */
export type Optional<T> = { readonly [Name in keyof T]?: T[Name] | undefined }

/** For each field that an input has gained: its codec, and the rule from which members accept it. */
export type AddedFields<T> = { readonly [Name in keyof T]-?: { readonly field: FieldCodec<T[Name]>; readonly rule: QueueRule } }

/** The input of an operation. Its handler must get it through {@link accept}. */
export interface OpenInput<T> extends FieldCodec<T> {
  /** The fields of `input` whose rules don't hold yet at `revision`. */
  earlyFields(input: T, revision: number): { name: keyof T & string; rule: QueueRule }[]
  /**
   * Returns the input, if `revision` has all its fields.
   * @throws {UnknownOperationError} the same one whether a field is unknown, malformed or early, because a member of an earlier
   * release can't tell those apart, and must apply a command as this one does.
   */
  accept(input: T, revision: number): T
}

interface EncodedField {
  readonly name: string
  readonly bytes: Uint8Array
}

type Codecs = ReadonlyMap<string, FieldCodec<unknown>>

// Decides replicated state.
const maxAddedFields = 100

const entryMarker = Number.MAX_SAFE_INTEGER

const encodedFields = listField(recordField<EncodedField>({ name: nameField, bytes: bytesField }), maxAddedFields)

/** Marks an input that had a field which this release can't read. */
const hasUnknownField = Symbol('hasUnknownField')

/** The result of a query. A reader skips the fields that it doesn't know. */
export function openResult<First extends object, Added = object>(
  first: FieldCodec<First>,
  added?: Fields<Added>,
): FieldCodec<First & Optional<Added>> {
  const codecs: Codecs = new Map(Object.entries<FieldCodec<unknown>>(added ?? {}))

  return {
    write: (out, record) => writeRecord(out, first, record, encodeAdded(codecs, record)),
    read: (input) => withKnown(first.read(input), codecs, encodedFields.read(input)) as First & Optional<Added>,
  }
}

/**
 * A value that is decoded on its own, so neither part of another record nor a value of a `NumberMap`. Without added fields, it
 * keeps the bytes that it had before.
 */
export function openValue<First extends object, Added>(
  first: FieldCodec<First>,
  added: Fields<Added>,
): FieldCodec<First & Optional<Added>> {
  const codecs: Codecs = new Map(Object.entries<FieldCodec<unknown>>(added))

  return {
    write(out, record) {
      const fields = encodeAdded(codecs, record)
      if (fields.length === 0) first.write(out, record)
      else writeRecord(out, first, record, fields)
    },
    read(input) {
      const record = first.read(input)
      return withKnown(record, codecs, input.isAtEnd ? [] : encodedFields.read(input)) as First & Optional<Added>
    },
  }
}

/**
 * Like {@link openValue}, for a `NumberMap`, whose values follow each other without lengths. A record with added fields begins
 * with a marker, in place of its first field.
 * @param first the first of these must be a count or a flag.
 */
export function openEntry<First extends object, Added>(
  first: Fields<First>,
  added: Fields<Added>,
): FieldCodec<First & Optional<Added>> {
  const codecs: Codecs = new Map(Object.entries<FieldCodec<unknown>>(added))
  const fields = Object.entries<FieldCodec<unknown>>(first)
  const [headName, headField] = fields[0]!
  const all = recordField(first)
  const tail = recordField<Record<string, unknown>>(Object.fromEntries(fields.slice(1)))

  return {
    write(out, record) {
      const encoded = encodeAdded(codecs, record)
      if (encoded.length === 0 && Reflect.get(record, headName) !== entryMarker) return all.write(out, record)

      out.writeVarint(entryMarker)
      writeRecord(out, all, record, encoded)
    },
    read(input) {
      const head = input.varint()
      const record =
        head === entryMarker
          ? withKnown(all.read(input), codecs, encodedFields.read(input))
          : { [headName]: headField === flagField ? head === 1 : head, ...tail.read(input) }
      return record as First & Optional<Added>
    },
  }
}

/** The input of a command or a query. Ignoring one of its fields would give a wrong result, so the handler refuses it. */
export function openInput<First extends object, Added = object>(
  first: FieldCodec<First>,
  added?: AddedFields<Added>,
): OpenInput<First & Optional<Added>> {
  type Input = First & Optional<Added>
  const fields = Object.entries<{ field: FieldCodec<unknown>; rule: QueueRule }>(added ?? {})
  const codecs: Codecs = new Map(fields.map(([name, { field }]) => [name, field]))

  const earlyFields: OpenInput<Input>['earlyFields'] = (input, revision) =>
    fields
      .filter(([name, { rule }]) => !hasQueueRule(revision, rule) && input[name as keyof Input] !== undefined)
      .map(([name, { rule }]) => ({ name: name as keyof Input & string, rule }))

  return {
    write: (out, record) => writeRecord(out, first, record, encodeAdded(codecs, record)),
    read(input) {
      const record = first.read(input) as Input
      for (const field of encodedFields.read(input)) Object.assign(record, readOrMark(codecs, field))
      return record
    },
    earlyFields,
    accept(input, revision) {
      if (hasUnknownField in input || earlyFields(input, revision).length > 0)
        throw new UnknownOperationError(`the call has a setting or an option that a job queue lacks at revision ${revision}`)
      return input
    },
  }
}

/** The codecs of an input's added fields, for a result or a value that has them too. */
export function codecsOf<Added>(added: AddedFields<Added>): Fields<Added> {
  const fields = Object.entries<{ field: FieldCodec<unknown> }>(added)
  return Object.fromEntries(fields.map(([name, { field }]) => [name, field])) as Fields<Added>
}

function encodeAdded(codecs: Codecs, record: object): EncodedField[] {
  const fields: EncodedField[] = []
  for (const [name, codec] of codecs) {
    const value: unknown = Reflect.get(record, name)
    if (value !== undefined) fields.push({ name, bytes: encodeField(codec, value) })
  }
  return fields
}

function writeRecord<First>(out: BufferOutput, first: FieldCodec<First>, record: First, added: readonly EncodedField[]): void {
  first.write(out, record)
  encodedFields.write(out, added)
}

function withKnown(record: object, codecs: Codecs, added: readonly EncodedField[]): object {
  for (const { name, bytes } of added) {
    const codec = codecs.get(name)
    if (codec !== undefined) Object.assign(record, { [name]: decodeField(codec, bytes) })
  }
  return record
}

/** Doesn't throw for a malformed field, because a release that doesn't know the field gets as far as the handler. */
function readOrMark(codecs: Codecs, { name, bytes }: EncodedField): object {
  const codec = codecs.get(name)
  if (codec === undefined) return { [hasUnknownField]: true }

  try {
    return { [name]: decodeField(codec, bytes) }
  } catch {
    return { [hasUnknownField]: true }
  }
}
