import { expect, it, onTestFinished } from 'vitest'
import { TcpTransport } from '../src/index.ts'

const secrets = { members: ['the secret of the members'] }

function pretendToBeDeno(version: string): void {
  process.versions['deno'] = version
  onTestFinished(() => void delete process.versions['deno'])
}

it.each(['1.46.3', '2.0.0', '2.7.11'])('refuses a secret on Deno %s', (version) => {
  pretendToBeDeno(version)

  expect(() => new TcpTransport({ secrets })).toThrow('Upgrade to Deno 2.8')
})

it.each(['2.8.0', '2.10.1', '3.0.0', '10.0.0'])('accepts a secret on Deno %s', (version) => {
  pretendToBeDeno(version)

  expect(new TcpTransport({ secrets }).hasSecrets).toBe(true)
})

it('does not dial on an old Deno with a secret that was added later', async () => {
  pretendToBeDeno('2.7.11')
  const transport = new TcpTransport()
  onTestFinished(() => transport.close())

  transport.reloadSecrets(secrets)

  await expect(transport.connect({ host: '127.0.0.1', port: 1 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
})
