import { expect, it, onTestFinished, vi } from 'vitest'
import { readSecretSource } from '../src/handshake/secret-sources.ts'
import { resolveSecrets } from '../src/handshake/secrets.ts'

it('an environment variable can hold a comma-separated list of secrets', () => {
  const secrets = ['the new secret of members', 'the old secret of members']
  vi.stubEnv('SECRETS', secrets.join(', '))
  onTestFinished(() => void vi.unstubAllEnvs())

  const known = resolveSecrets({ members: [{ env: 'SECRETS' }] }, readSecretSource)

  expect(known.map(({ bytes }) => new TextDecoder().decode(bytes))).toEqual(secrets)
})

it('a secret in a Buffer survives the wiping of that Buffer', () => {
  const secret = Buffer.from('the secret of the members')
  const [known] = resolveSecrets({ members: [secret] })

  secret.fill(0)

  expect(new TextDecoder().decode(known!.bytes)).toBe('the secret of the members')
})
