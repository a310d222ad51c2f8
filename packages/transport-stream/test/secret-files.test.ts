import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { resolveSecrets } from '../src/handshake/secrets.ts'

const secret = 'the secret, of the members'

function read(content: string | Uint8Array) {
  const folder = mkdtempSync(join(tmpdir(), 'copycat-secret-'))
  onTestFinished(() => removeFolder(folder))
  writeFileSync(join(folder, 'secret'), content)
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(
    resolveSecrets({ members: [{ file: join(folder, 'secret') }] })[0]!.bytes,
  )
}

it.each([
  ['a byte order mark and CRLF', `\ufeff${secret}\r\n`],
  ['UTF-16', Buffer.from(`\ufeff${secret}\r\n`, 'utf16le')],
  ['blank lines', `\n${secret}\n\n`],
])('a secret file with %s holds the same secret as a clean one', (_, content) => {
  expect(read(content)).toBe(secret)
})

it.each([',', '\n'])('a file with two secrets and %j between them is refused', (separator) => {
  expect(() => read(['a'.repeat(64), 'b'.repeat(64)].join(separator))).toThrow('one secret')
})

it('Base64 on two lines is one secret', () => {
  const wrapped = `${'A'.repeat(64)}\n${'B'.repeat(22)}==`

  expect(read(`${wrapped}\n`)).toBe(wrapped)
})
