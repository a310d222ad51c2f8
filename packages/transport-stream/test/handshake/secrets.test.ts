import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { readSecretSource } from '../../src/handshake/secret-sources.ts'
import { resolveSecrets, type Secrets } from '../../src/handshake/secrets.ts'

const secret = 'a secret of many bytes'

describe('resolveSecrets', () => {
  it('maps each secret to its role and name', () => {
    const known = resolveSecrets({ clients: { web: [secret, 'the old secret of web'] }, members: ['the secret of members'] })
    expect(known.map(({ identity }) => identity)).toEqual([
      { role: 'member', name: '' },
      { role: 'client', name: 'web' },
      { role: 'client', name: 'web' },
    ])
  })

  it('reads files and environment variables, without the line end', () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'secrets-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))

    writeFileSync(path.join(directory, 'secret'), `${secret}\n`)
    vi.stubEnv('COPYCAT_TEST_SECRET', 'another secret of bytes')
    onTestFinished(() => void vi.unstubAllEnvs())
    const known = resolveSecrets(
      { members: [{ file: path.join(directory, 'secret') }, { env: 'COPYCAT_TEST_SECRET' }] },
      readSecretSource,
    )

    expect(known.map(({ bytes }) => new TextDecoder().decode(bytes))).toEqual([secret, 'another secret of bytes'])
  })

  it.each<[string, string, Secrets]>([
    ['a list without roles', 'secrets', [secret] as Secrets],
    ['nothing', 'secrets', {}],
    ['an unknown role', 'secrets.member', { member: [secret] } as Secrets],
    ['an empty list', 'secrets.members', { members: [] }],
    ['a short one', 'secrets.members', { members: ['short'] }],
    ['short bytes', 'secrets.clients.web', { clients: { web: [new Uint8Array(15)] } }],
    ['too many', 'secrets.members', { members: Array.from({ length: 9 }, () => secret) }],
    ['a number', 'secrets.members', { members: [7 as unknown as string] }],
    ['one secret for two roles', 'secrets', { members: [secret], clients: { web: [secret] } }],
    ['one secret for two clients', 'secrets', { clients: { ops: [secret], web: [secret] } }],
  ])('refuses %s, and does not reveal it', (_, option, secrets) => {
    expect(() => resolveSecrets(secrets)).toThrow(
      expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option, value: '(hidden)' }),
    )
  })

  it.each<[string, Secrets]>([
    ['a file', { members: [{ file: '/no/such/file' }] }],
    ['a variable', { members: [{ env: 'COPYCAT_NO_SUCH_VARIABLE' }] }],
  ])('names %s that does not exist', (_, secrets) => {
    expect(() => resolveSecrets(secrets, readSecretSource)).toThrow(/no.such/i)
  })
})
