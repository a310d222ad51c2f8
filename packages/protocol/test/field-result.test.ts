import { expect, it } from 'vitest'
import { fieldResult } from '../src/codecs/result-codecs.ts'

it('bytes that a field skips show nothing of an earlier result', () => {
  const { encodeResult } = fieldResult<'full' | 'sparse'>({
    write: (out, kind) => void (kind === 'full' ? out.writeLatin1('x'.repeat(50_000)) : out.skip(20_000).writeUint8(0)),
    read: () => 'full',
  })
  encodeResult('full')

  expect(encodeResult('sparse')).toBe('\0'.repeat(20_001))
})
