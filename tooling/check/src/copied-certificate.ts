/**
 * Checks that a runtime notices a man in the middle who shows the listener's own throwaway certificate without having its key.
 * The listener and the relay run on Node.js. The arguments are the command that runs {@link dialingProgram} on the runtime.
 */
export const relayProgram = `
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createPrivateKey, generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer } from 'node:tls'
import { promisify } from 'node:util'
import { TcpTransport } from '@copycat/all'

const host = '127.0.0.1'
const secret = 'the secret of the members'
const [command, ...args] = process.argv.slice(2)

async function dialOnRuntime(port) {
  const { stdout } = await promisify(execFile)(command, [...args, String(port), secret], { timeout: 50_000 })
  return stdout.trim()
}

/** OpenSSL loads a key if its public half matches the certificate, whatever its private half is. */
function forgeKey({ publicKey }) {
  const unrelated = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey
  const key = unrelated.export({ type: 'sec1', format: 'der' })

  // Both encodings end with the public point.
  const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-65)
  key.set(point, key.length - point.length)

  return createPrivateKey({ key, type: 'sec1', format: 'der' }).export({ type: 'pkcs8', format: 'pem' })
}

const transport = new TcpTransport({ secrets: { members: [secret] } })
const { address } = await transport.listen({ host, port: 0 }, () => {})
const connectToListener = () => connect({ ...address, rejectUnauthorized: false })

const visitor = connectToListener()
await once(visitor, 'secureConnect')
const certificate = visitor.getPeerX509Certificate()
visitor.destroy()

const relay = createServer({ cert: certificate.toString(), key: forgeKey(certificate) }, (victim) => {
  const listener = connectToListener()
  for (const socket of [victim, listener]) socket.on('error', () => {})
  victim.pipe(listener).pipe(victim)
})
await once(relay.listen(0, host), 'listening')

assert.equal(await dialOnRuntime(address.port), 'connected')
assert.equal(await dialOnRuntime(relay.address().port), 'COPYCAT_TRANSPORT_HANDSHAKE')

relay.close()
await transport.close()
console.log('everything works')
`

/** Connects to a port with a secret, and prints `connected` or the error's code. */
export const dialingProgram = `
import process from 'node:process'
import { TcpTransport } from '@copycat/all'

const [port, secret] = process.argv.slice(2)
const transport = new TcpTransport({ secrets: { members: [secret] }, connectTimeout: 20_000 })

try {
  await transport.connect({ host: '127.0.0.1', port: Number(port) })
  console.log('connected')
} catch (error) {
  console.log(error.code)
}
process.exit(0)
`
