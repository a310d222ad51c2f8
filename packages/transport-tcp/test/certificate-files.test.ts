import { X509Certificate } from 'node:crypto'
import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import { expect, it } from 'vitest'
import { TcpTransport } from '../src/index.ts'

const authority = new TestAuthority()
const { key, cert } = authority.issue('server')
const { ca } = authority

it.each<[string, (text: string) => Uint8Array]>([
  ['a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16 and CRLF', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['CR alone', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
  ['blank lines', (text) => Buffer.from(`\n\n${text}\n\n`)],
])('certificates and keys with %s connect like clean ones', async (_, save) => {
  await using transport = new TcpTransport({ tls: { key: save(key), cert: save(cert), ca: save(ca), requestCert: true } })
  const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => {})

  expect(await transport.connect(server.address)).toMatchObject({ isOpen: true })
})

it.each([
  [{ key, cert, ca: '' }, 'tls.ca must be certificates in PEM format, but is empty'],
  [{ key: '', cert: '' }, 'tls.key must be a private key in PEM format, but is empty'],
  [{ key, cert, ca: new X509Certificate(ca).raw }, 'tls.ca must be certificates in PEM format, but is something else'],
  [{ key, cert: cert.slice(0, 100) }, 'tls.cert must be certificates in PEM format, but is cut off'],
])('an unusable file is refused with its cause (%#)', (tls, cause) => {
  expect(() => new TcpTransport({ tls })).toThrow(cause)
})
