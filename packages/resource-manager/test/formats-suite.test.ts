import { countField, countResult, defineCommand, type FieldCodec } from '@copycat/kit'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { encodeFormats, type Formats, testFormats } from '../src/conformance/index.ts'
import type { GoldenFormats } from '../src/conformance/formats.ts'

const Add = defineCommand('add', countField, countResult)

class Sum extends StateMachine {
  readonly state = { sum: 0 }

  configure(executor: Executor): void {
    executor.register(Add, ({ operation }) => (this.state.sum += operation.input))
  }
}

const formats: Formats = {
  operations: { add: new Add(5) },
  results: { sum: [new Add(5), 7] },
  machines: { sum: { create: () => new Sum(), fill: (_, [ada]) => void ada.submit(new Add(5)) } },
}

/** Runs the suite. @returns the first words of the cases that fail. */
async function failures(samples: Formats, golden: GoldenFormats = encodeFormats(samples)): Promise<string[]> {
  const cases = new Map<string, () => Promise<void>>()
  testFormats({ test: { describe: (_, body) => body(), it: (name, run) => void cases.set(name, run) }, formats: samples, golden })
  const failed: string[] = []
  for (const [name, run] of cases) await run().catch(() => failed.push(name.split(' is,')[0]!))
  return failed
}

describe('testFormats', () => {
  const golden = encodeFormats(formats)

  it('accepts the bytes that encodeFormats has returned, after their way through JSON', async () => {
    expect(golden).toMatchObject({ operations: { add: '0361646405' }, results: { sum: '07' } })
    expect(await failures(formats, JSON.parse(JSON.stringify(golden)) as GoldenFormats)).toEqual([])
  })

  it('finds other bytes of an operation, a result and a snapshot', async () => {
    expect(await failures(formats, { ...golden, operations: { add: '0361646406' } })).toEqual(['of operations'])
    expect(await failures(formats, { ...golden, results: { sum: '08' } })).toEqual(['of results'])
    expect(await failures(formats, { ...golden, snapshots: { sum: ['00'] } })).toEqual(['of a snapshot of sum'])
  })

  it('compares each snapshot at the revision that wrote it', async () => {
    class DoublingSum extends Sum {
      static readonly revision = 2

      override configure(executor: Executor): void {
        executor.register(Add, ({ operation, revision }) => (this.state.sum += revision * operation.input))
      }
    }
    const revised: Formats = { ...formats, machines: { sum: { ...formats.machines['sum']!, create: () => new DoublingSum() } } }

    expect(await failures(revised, golden)).toEqual([])
    expect(await failures(revised, encodeFormats(revised))).toEqual([])
  })

  it('finds a codec that reads something else than it has written', async () => {
    const zero: FieldCodec<number> = { write: countField.write, read: (input) => countField.read(input) * 0 }
    const Misread = defineCommand('add', zero, zero)
    const samples: Formats = { ...formats, operations: { add: new Misread(5) }, results: { sum: [new Misread(5), 7] } }

    expect(await failures(samples)).toEqual(['of operations', 'of results'])
  })

  it('finds an operation without a sample', async () => {
    expect(await failures({ ...formats, operations: {} })).toEqual(['is checked for every operation'])
  })
})
