import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { readSecretSource } from '../src/handshake/secret-sources.ts'
import { shownFileName } from '../src/text-file.ts'

const secret = 'the secret, of the members'

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'copycat-secret-'))
  onTestFinished(() => removeFolder(folder))
  return folder
}

function read(content: string | Uint8Array, name = 'secret') {
  const file = join(newFolder(), name)
  writeFileSync(file, content)
  return readSecretSource('secrets', { file })[0]
}

it.each([
  ['a byte order mark and CRLF', `\ufeff${secret}\r\n`],
  ['UTF-16', Buffer.from(`\ufeff${secret}\r\n`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${secret}\r\n`, 'utf16le').swap16()],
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

it.each([
  ['a comment line', `# members\n${secret}\n`, 'several lines'],
  ['two lines that end with CR', `${secret}\rold\r`, 'several lines'],
  ['UTF-16 without a byte order mark', Buffer.from(secret, 'utf16le'), 'neither UTF-8'],
  ['Latin-1', Buffer.from(`${secret} in Zürich`, 'latin1'), 'neither UTF-8'],
])('a secret file with %s is refused with that cause', (_, content, cause) => {
  expect(() => read(content)).toThrow(cause)
})

it('an error shows the long name of a file that exists', () => {
  expect(() => read('one\ntwo', 'members-secret-of-the-shop')).toThrow('members-secret-of-the-shop')
})

it.each(['correct-horse-battery-staple', 'q7Zk0Lr5Vx2Nc8Ty4Wb6Hd1Jf3Mg9Ps/Ua5Ee'])(
  'an error shows only the folder if the secret %s is given as the name of its file',
  (name) => {
    const folder = newFolder()

    expect(shownFileName(join(folder, name))).toBe(join(folder, '(hidden, because it looks like a key or a secret)'))
    expect(shownFileName(name)).toBe('(hidden, because it looks like a key or a secret)')
  },
)
