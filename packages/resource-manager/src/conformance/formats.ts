import assert from 'node:assert/strict'
import { HeapBuffer } from '@copycat/buffer'
import { type Opaque, opaqueBytes, opaqueText } from '@copycat/kit'
import { StateMachineExecutor } from '@copycat/executor'
import type { TestRunner } from '@copycat/executor/conformance'
import { StateMachineTester, type TestSession } from '@copycat/executor/testing'
import { decodeResult, encodeResult, type Operation, operationTypeOf, readOperation, writeOperation } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, type OptionRules } from '@copycat/utils'

/** A state machine, and the operations that give it a state. */
export interface FilledMachine {
  readonly create: () => StateMachine
  readonly fill: (tester: StateMachineTester, sessions: readonly [TestSession, TestSession]) => void
}

/** Samples of everything whose bytes must stay the same in later releases, under names of your choice. */
export interface Formats {
  /** At least one of each class that the `machines` register. */
  readonly operations: Readonly<Record<string, Operation<unknown>>>
  readonly results: Readonly<Record<string, readonly [operation: Operation<unknown>, result: unknown]>>
  readonly machines: Readonly<Record<string, FilledMachine>>
}

/** The bytes of {@link Formats} in hexadecimal digits, under the same names. It is plain JSON. */
export interface GoldenFormats {
  readonly operations: Readonly<Record<string, string>>
  /** `null`: the result has no bytes. */
  readonly results: Readonly<Record<string, string | null>>
  readonly snapshots: Readonly<Record<string, readonly string[]>>
}

/**
 * Options of {@link testFormats}.
 * @inline
 */
export interface FormatSuiteOptions {
  readonly test: TestRunner
  readonly formats: Formats
  /** What {@link encodeFormats} returned in an earlier release. */
  readonly golden: GoldenFormats
}

const serializer = /* @__PURE__ */ new Serializer()

/** Encodes the samples with the current code. Save the result with your tests when you make a release. */
export function encodeFormats({ operations, results, machines }: Formats): GoldenFormats {
  return {
    operations: mapped(operations, operationHex),
    results: mapped(results, resultHex),
    snapshots: mapped(machines, (machine) => snapshotHex(filled(machine))),
  }
}

/**
 * Registers cases that compare the formats with their golden bytes, in both directions. Logs and snapshots outlive the code that
 * wrote them, and members with old and new code run side by side during an update. Each snapshot is compared at the revision
 * that wrote it, so keep its sample when you raise the revision, and add another under a new name.
 */
export function testFormats(options: FormatSuiteOptions): void {
  checkOptions(
    options,
    { test: true, formats: true, golden: true } satisfies OptionRules<FormatSuiteOptions>,
    'testFormats(options)',
  )

  const {
    test,
    formats: { operations, results, machines },
    golden,
  } = options
  const unchanged = 'is, byte for byte, what earlier versions wrote, and can be read again'

  test.describe('the format', () => {
    test.it(`of operations ${unchanged}`, async () => {
      assert.deepEqual(mapped(operations, operationHex), golden.operations)

      const read = mapped(operations, (operation, name) => {
        const type = operationTypeOf(operation)
        const bytes = unhex(golden.operations[name]!)
        return readOperation(type, bytes, 1 + type.operation.length, bytes.length, serializer)
      })
      assert.deepEqual(comparable(read), comparable(operations))
    })

    test.it(`of results ${unchanged}`, async () => {
      assert.deepEqual(mapped(results, resultHex), golden.results)

      const read = mapped(results, ([operation], name) => {
        const digits = golden.results[name]
        return decodeResult(operationTypeOf(operation), digits === null ? undefined : unhex(digits!), serializer)
      })
      assert.deepEqual(comparable(read), comparable(mapped(results, ([, result]) => result)))
    })

    for (const [name, machine] of Object.entries(machines)) {
      test.it(`of a snapshot of ${name} ${unchanged}`, async () => {
        const chunks = golden.snapshots[name]?.map(unhex)
        assert.ok(chunks !== undefined, `There are no golden bytes for a snapshot of ${name}.`)

        const revision = revisionOf(chunks)
        const tester = filled(machine, revision)
        assert.deepEqual(snapshotHex(tester), golden.snapshots[name])

        const snapshot = { ...tester.snapshot(), chunks }
        const restored = new StateMachineTester(machine.create(), { snapshot, revision })
        assert.deepEqual(snapshotHex(restored), golden.snapshots[name])
      })
    }

    test.it('is checked for every operation', async () => {
      const registered = Object.values(machines).flatMap(({ create }) => new StateMachineExecutor(create()).operations)
      const sampled = Object.values(operations).map((operation) => operationTypeOf(operation).operation)

      const missing = new Set(registered.filter((name) => !sampled.includes(name)))
      assert.ok(missing.size === 0, `Add a sample of '${[...missing].join("', '")}' to the \`operations\` of this test.`)

      const unknown = sampled.filter((name) => !registered.includes(name))
      assert.ok(unknown.length === 0, `No state machine registers '${unknown.join("', '")}'. Register it, or remove its sample.`)
    })
  })
}

/** The revision of the state machine that wrote a snapshot. The header leaves it out if it is 1. */
function revisionOf([header]: readonly Uint8Array[]): number {
  const [, , revision = 1] = serializer.readObject<[version: number, timers: number, revision?: number]>(header!)
  return revision
}

function filled({ create, fill }: FilledMachine, revision?: number): StateMachineTester {
  const tester = new StateMachineTester(create(), revision === undefined ? {} : { revision })
  fill(tester, [tester.register(), tester.register()])
  return tester
}

function operationHex(operation: Operation<unknown>): string {
  const out = HeapBuffer.allocate(64)
  writeOperation(operation, out, serializer)
  return hex(out.flip().readBytes(out.remaining))
}

function resultHex([operation, result]: Formats['results'][string]): string | null {
  const encoded = encodeResult(operationTypeOf(operation), result, serializer)
  return encoded === undefined ? null : hex(encoded)
}

function snapshotHex(tester: StateMachineTester): string[] {
  return Array.from(tester.snapshot().chunks, hex)
}

function hex(bytes: Opaque): string {
  return Buffer.from(opaqueBytes(bytes)).toString('hex')
}

function unhex(digits: string): Uint8Array {
  return new Uint8Array(Buffer.from(digits, 'hex'))
}

/** The value as plain data in which opaque values are strings, because clients and servers hold them in different forms. */
function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) return opaqueText(value)
  if (value instanceof Date) return value.getTime()
  if (Array.isArray(value) || value instanceof Map || value instanceof Set)
    return Array.from(value as Iterable<unknown>, comparable)
  if (value === null || typeof value !== 'object') return value

  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return mapped(Object.fromEntries(fields), comparable)
}

function mapped<T, R>(record: Readonly<Record<string, T>>, change: (one: T, name: string) => R): Record<string, R> {
  return Object.fromEntries(Object.entries(record).map(([name, one]) => [name, change(one, name)]))
}
