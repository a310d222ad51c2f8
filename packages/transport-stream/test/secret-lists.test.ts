import { expect, it, onTestFinished, vi } from 'vitest'
import { resolveSecrets } from '../src/handshake/secrets.ts'

it('an environment variable can hold a comma-separated list of secrets', () => {
  const secrets = ['the new secret of members', 'the old secret of members']
  vi.stubEnv('SECRETS', secrets.join(', '))
  onTestFinished(() => void vi.unstubAllEnvs())

  const known = resolveSecrets({ members: [{ env: 'SECRETS' }] })

  expect(known.map(({ bytes }) => new TextDecoder().decode(bytes))).toEqual(secrets)
})
