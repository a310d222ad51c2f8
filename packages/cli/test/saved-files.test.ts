import { writeFileSync } from 'node:fs'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it } from 'vitest'
import { connectionSettings } from '../src/connection.ts'
import { readAll } from '../src/server/settings.ts'

const newPath = temporaryFiles()
const secret = 'the secret of the members'

function fileWith(content: string | Uint8Array): string {
  const file = newPath()
  writeFileSync(file, content)
  return file
}

it.each<[string, (text: string) => string | Uint8Array]>([
  ['a byte order mark', (text) => `\ufeff${text}`],
  ['UTF-16 and CRLF', (text) => Buffer.from(`\ufeff${text}\r\n`, 'utf16le')],
  ['blank lines', (text) => `\n${text}\n\n`],
])('a configuration and a secret file with %s read like clean ones', (_, save) => {
  expect(readAll({ config: fileWith(save('{ "probePort": 8080 }')) }, {}, {}).file).toEqual({ probePort: 8080 })
  expect(connectionSettings({ secretFile: fileWith(save(secret)) })).toEqual({ secret })
})

it.each([
  ['', 'but it is empty'],
  [`${secret}\n${secret}s\n`, 'but it has several lines'],
])('the secret file %j is refused with its cause', (content, cause) => {
  expect(() => connectionSettings({ secretFile: fileWith(content) })).toThrow(cause)
})

it.each([
  ['{ "tls": { "ca": ["a.crt", "b.crt"] } }', 'tls.ca must be the name of one file'],
  ['{ "probePort": "n/a" }', 'probePort must be an integer'],
  ['{ "metricsPort": null }', 'metricsPort must be an integer'],
  ['// The first member\n{ "memberId": 1 }', 'a comment'],
])('the configuration %j is refused with its cause', (content, cause) => {
  expect(() => readAll({ config: fileWith(content) }, {}, {})).toThrow(cause)
})
