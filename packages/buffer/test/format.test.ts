import { readFileSync } from 'node:fs'
import { goldenAdvice, readGolden } from '@copycat-tooling/vitest-config/golden'
import { describe, expect, it } from 'vitest'
import { bufferFields } from './conformance/index.ts'
import { HeapBuffer } from '../src/index.ts'
import type { Endian } from '../src/buffer-input.ts'

interface Golden {
  readonly field: string
  readonly endian: Endian
  /** The value as in JSON; the digits of a bigint. */
  readonly value: unknown
  readonly bytes: string
}

/** The file is also the list of samples: to add one, give it an entry with empty `bytes`. */
const file = new URL('golden/formats.json', import.meta.url)
const golden = readGolden(file, () =>
  (JSON.parse(readFileSync(file, 'utf8')) as Golden[]).map((one) => ({ ...one, bytes: hexOf(one) })),
)
const page = readFileSync(new URL('../../docs/manual/formats/buffers.md', import.meta.url), 'utf8')

function valueOf({ field, value }: Golden): unknown {
  return field.endsWith('64') ? BigInt(value as string) : value
}

function hexOf(one: Golden): string {
  const buffer = HeapBuffer.allocate(0, 200_000).order(one.endian)
  bufferFields.find(({ name }) => name === one.field)!.write(buffer, valueOf(one))
  return Array.from(buffer.bytes.subarray(0, buffer.position), (byte) => byte.toString(16).padStart(2, '0')).join(' ')
}

describe('formats', () => {
  it.each(golden)('$field $value is $bytes in $endian endian', (one) => {
    const field = bufferFields.find(({ name }) => name === one.field)!
    const bytes = Uint8Array.from(Buffer.from(one.bytes.replaceAll(' ', ''), 'hex'))

    expect(hexOf(one), goldenAdvice).toBe(one.bytes)
    expect(field.read(HeapBuffer.wrap(bytes).order(one.endian), bytes.length)).toEqual(valueOf(one))
  })

  it('are listed in the manual like in the golden file', () => {
    const rows = [...page.matchAll(/^\| `write(\w+)\((.*?)\)` \| `([0-9a-f ]+)` \|/gm)].map(([, field, value, bytes]) => ({
      field,
      value: value!.replace(/n$/, ''),
      bytes,
    }))

    expect(rows.length).toBeGreaterThan(15)
    for (const { field, value, bytes } of rows) {
      const text = (one: Golden): string =>
        typeof one.value === 'string' && !one.field.endsWith('64') ? `'${one.value}'` : String(one.value)
      expect(
        golden.find((one) => one.field === field && one.endian === 'little' && text(one) === value)?.bytes,
        `${field} ${value}`,
      ).toBe(bytes)
    }
  })
})
