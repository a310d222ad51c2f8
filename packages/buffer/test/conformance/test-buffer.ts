import { checkOptions, type OptionRules } from '@copycat/utils'
import type { Buffer } from '../../src/buffer.ts'
import type { Bytes } from '../../src/bytes.ts'
import type { BufferFactory } from './buffer-case.ts'
import { bytesCases } from './bytes-cases.ts'
import type { BytesFactory } from './bytes-cases.ts'
import { fieldCases } from './field-cases.ts'
import { pointerCases } from './pointer-cases.ts'
import { viewCases } from './view-cases.ts'

/** The functions of a test runner that the suite needs. Those of vitest, node:test and mocha fit. */
export interface TestRunner {
  readonly describe: (name: string, body: () => void) => unknown
  readonly it: (name: string, body: () => void) => unknown
}

/** Options of {@link testBuffer}. */
export interface BufferSuiteOptions {
  readonly test: TestRunner
  /** Name of the kind, for the names of the cases. */
  readonly name: string
  readonly create: BufferFactory
}

/** Options of {@link testBytes}. */
export interface BytesSuiteOptions {
  readonly test: TestRunner
  /** Name of the kind, for the names of the cases. */
  readonly name: string
  readonly create: BytesFactory
}

/** Registers the cases that every kind of `Buffer` must pass. Buffers that a case creates are closed afterwards. */
export function testBuffer(options: BufferSuiteOptions): void {
  checkOptions(options, { test: true, name: true, create: true } satisfies OptionRules<BufferSuiteOptions>)
  const { test, name, create } = options

  test.describe(`${name} conforms to the buffer contract`, () => {
    for (const one of [...fieldCases, ...pointerCases, ...viewCases]) {
      test.it(one.name, () => closing<Buffer>((keep) => one.run((initial, max) => keep(create(initial, max)))))
    }
  })
}

/** Registers the cases that every kind of `Bytes` must pass. Bytes that a case creates are closed afterwards. */
export function testBytes(options: BytesSuiteOptions): void {
  checkOptions(options, { test: true, name: true, create: true } satisfies OptionRules<BytesSuiteOptions>)
  const { test, name, create } = options

  test.describe(`${name} conform to the contract of bytes`, () => {
    for (const one of bytesCases) test.it(one.name, () => closing<Bytes>((keep) => one.run((size) => keep(create(size)))))
  })
}

function closing<T extends { close(): void }>(run: (keep: (one: T) => T) => void): void {
  const created: T[] = []
  try {
    run((one) => {
      created.push(one)
      return one
    })
  } finally {
    for (const one of created) one.close()
  }
}
