import { writeFile } from 'node:fs/promises'
import path from 'node:path'
import { ExitCode } from '@copycat/cli'
import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import { expect, it, vi } from 'vitest'
import { CommandCluster } from '../src/command-cluster.ts'

it('the command copycat proves who it is, and trusts only the certificates that it is given', async () => {
  await using cluster = await CommandCluster.create(3)
  const file = async (name: string, content: string): Promise<string> => {
    const written = path.join(cluster.directory, name)
    await writeFile(written, content, { mode: 0o600 })
    return written
  }

  const authority = new TestAuthority()
  const { key, cert } = authority.issue('members', '127.0.0.1')
  const members = await file('members.secret', 'the secret that all members have\n')
  const web = await file('web.secret', 'the secret of the web servers\n')
  const ca = await file('ca.crt', authority.ca)

  const config = await file(
    'copycat.json',
    JSON.stringify({
      secrets: { members: [{ file: members }], clients: { web: [{ file: web }] } },
      tls: { key: await file('member.key', key), cert: await file('member.crt', cert), ca },
      permissions: [{ client: 'web', path: '/web/', access: ['read', 'write', 'create'] }],
    }),
  )

  for (const id of [1, 2, 3]) cluster.start(id, ['--config', config])
  const asMember = ['--tls-ca', ca, '--secret-file', members]
  const asWeb = ['--tls-ca', ca, '--secret-file', web, '--client', 'web']
  await vi.waitFor(async () => expect((await cluster.done(...asMember, 'status')).match(/ ready$/gm)).toHaveLength(3), {
    timeout: 20_000,
    interval: 100,
  })

  await cluster.done(...asWeb, 'put', '/web/motto', 'hello')
  expect(await cluster.done(...asMember, 'get', '/web/motto')).toBe('hello\n')
  expect(await cluster.done(...asMember, 'resources')).toContain('/web/motto')

  for (const [args, reason] of [
    [[...asWeb, 'put', '/other', 'x'], /may not|COPYCAT_SECRET/],
    [[...asWeb, 'resources'], /COPYCAT_SECRET/],
    [['--tls-ca', ca, 'status'], /Check that you passed the secret/],
    [['--tls', '--secret-file', members, 'status'], /certificate/],
    [['--secret-file', members, 'status'], /both sides or neither have certificates/],
  ] as const) {
    const { code, output, errors } = await cluster.run(...args)
    expect(code, args.join(' ')).toBe(ExitCode.failed)
    expect(`${errors}${output}`.replaceAll(/\s+/g, ' '), args.join(' ')).toMatch(reason)
  }
})
