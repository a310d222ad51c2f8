import { mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { inspect } from 'node:util'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseMembers } from '../src/environment/member-list.ts'
import {
  ensureLocalCluster,
  type Environment,
  type GivenSettings,
  placementOf,
  readSettings,
  secretsOf,
} from '../src/internal.ts'

const shop = { COPYCAT_MEMBERS: 'shop-{0..2}.shop', COPYCAT_SECRET: 'x'.repeat(32), COPYCAT_DATA_DIR: '/nowhere' }

async function place(
  env: Environment,
  hostname = 'laptop',
  options: GivenSettings = {},
): Promise<ReturnType<typeof placementOf>> {
  return placementOf(readSettings(options, env), { env, hostname })
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'copycat-environment-'))
  onTestFinished(() => removeFolder(folder))
  return folder
}

describe('a list of members', () => {
  it.each([
    ['shop-{0..2}.shop', '1=shop-0.shop:5001 2=shop-1.shop:5001 3=shop-2.shop:5001'],
    ['a:1, b , [::1]:3', '1=a:1 2=b:5001 3=::1:3'],
    ['7=a:1,3=b', '7=a:1 3=b:5001'],
    ['127.0.0.1:{5001..5002},c', '1=127.0.0.1:5001 2=127.0.0.1:5002 3=c:5001'],
    ['db{09..10}', '1=db09:5001 2=db10:5001'],
  ])('%s is %s', (list, members) => {
    const parsed = parseMembers(list, 'list').map(({ id, host, port }) => `${id}=${host}:${port}`)

    expect(parsed.join(' ')).toBe(members)
  })

  it.each([
    'a,,b',
    'a,b,',
    'a b',
    'http://a',
    'a:70000',
    'a-{2..0}',
    'a-{0..999}',
    'a-{0-2}',
    '1=a,b',
    'a,2=b',
    '1=a,1=b',
    '0=a',
    'a,A',
    '5001,5002,5003',
    Array.from({ length: 11 }, (_, rack) => `rack${rack}-{1..100}`).join(),
  ])('%s is refused', (list) =>
    expect(place({ ...shop, COPYCAT_MEMBERS: list })).rejects.toThrow(/^variable COPYCAT_MEMBERS must/),
  )
})

describe('a process', () => {
  it.each([
    { NODE_ENV: 'production' },
    { COPYCAT_SECRET: shop.COPYCAT_SECRET, NODE_ENV: 'development' },
    { COPYCAT_DATA_DIR: '/nowhere' },
    { COPYCAT_ID: '1' },
    { COPYCAT_CLUSTER_ID: 'a'.repeat(32) },
  ])('refuses to run a development cluster with %j', async (env) => {
    const [reason] = Object.keys(env)

    await expect(place(env)).rejects.toThrow(new RegExp(`because ${reason} is .*COPYCAT_SECRET and COPYCAT_DATA_DIR`))
  })

  it.each([
    ['shop-0', {}, 1],
    ['SHOP-2.shop.default.svc.cluster.local', {}, 3],
    ['anything', { COPYCAT_ID: '2' }, 2],
    ['shop-0', { COPYCAT_ID: '2' }, 2],
    ['db.us', { COPYCAT_MEMBERS: 'db.eu,db.us' }, 2],
  ])('on %s with %j is member %i', async (hostname, env, memberId) => {
    expect(await place({ ...shop, ...env }, hostname)).toMatchObject({ kind: 'member', memberId, dataDir: resolve('/nowhere') })
  })

  it.each([
    ['shop-3', {}],
    ['shop-10', {}],
    ['shop', {}],
    ['shop-0.other', {}],
    ['10', { COPYCAT_MEMBERS: '10.0.0.1' }],
  ])('on %s with %j is a client', async (hostname, env) => {
    expect((await place({ ...shop, ...env }, hostname)).kind).toBe('client')
  })

  it("is a client with the role 'client', whatever its name and id are", () => {
    const env = { ...shop, COPYCAT_ID: '1' }

    const { kind } = placementOf(readSettings({}, env), { env, hostname: 'shop-0', role: 'client' })

    expect(kind).toBe('client')
  })

  it('takes an option before its variable, and names the option in errors', async () => {
    expect(await place({ ...shop, COPYCAT_ID: '1' }, 'a', { memberId: 3 })).toMatchObject({ memberId: 3 })
    await expect(place(shop, 'a', { memberId: 9 })).rejects.toThrow(
      'option memberId must be one of the ids in COPYCAT_MEMBERS (1, 2, 3)',
    )
  })

  it('takes a part of listen that is undefined as absent', async () => {
    const placement = await place(shop, 'shop-0', { listen: { host: undefined, port: undefined } })

    expect(placement).toStrictEqual(await place(shop, 'shop-0'))
  })

  it('rejects a data directory in build output, but not for a client, which stores nothing', async () => {
    const env = { ...shop, COPYCAT_DATA_DIR: '/app/.output/data' }

    await expect(place(env, 'shop-0')).rejects.toThrow('Set COPYCAT_DATA_DIR to an absolute path elsewhere')
    expect(await place(env, 'web-0')).toMatchObject({ kind: 'client' })
    expect(await place({ ...env, COPYCAT_DATA_DIR: '/app/.output-data' }, 'shop-0')).toMatchObject({ kind: 'member' })
  })

  it('tells a build not to open Copycat, when it asks for the members', async () => {
    await expect(place({ NODE_ENV: 'production' })).rejects.toThrow('If this is a build, set nothing')
  })

  it('listens at all addresses if its entry is a name, and otherwise at that entry', async () => {
    expect(await place(shop, 'shop-0')).toMatchObject({ listen: { host: expect.stringMatching(/^(::|0\.0\.0\.0)$/) as string } })
    expect(await place({ ...shop, COPYCAT_MEMBERS: '10.0.0.1', COPYCAT_ID: '1' })).toHaveProperty('listen', {})
    expect(await place({ ...shop, COPYCAT_LISTEN: '10.0.0.9' }, 'shop-0')).toHaveProperty('listen', { host: '10.0.0.9' })
  })

  it.each([
    [{ COPYCAT_ID: 'shop-0' }, /COPYCAT_ID must be an integer/],
    [{ COPYCAT_ID: '4' }, /COPYCAT_ID must be one of the ids .*1, 2, 3/],
    [{ COPYCAT_MEMBERS: 'shop-0:1,shop-0:2' }, /COPYCAT_ID must say which member this is \(1, 2\)/],
    [{ COPYCAT_DATA_DIR: '' }, /COPYCAT_DATA_DIR must name a directory .* such as \/var\/lib\/copycat/],
    [{ COPYCAT_SECRET: 'hunter2' }, /^(?!.*hunter2).*COPYCAT_SECRET must be at least 16 bytes/],
    [{ COPYCAT_CLIENT: 'web' }, /COPYCAT_CLIENT must not be set/],
    [{ COPYCAT_CLUSTER_ID: 'shop' }, /COPYCAT_CLUSTER_ID must be the 32 hexadecimal digits/],
    [{ COPYCAT_JOIN: 'yes' }, /COPYCAT_JOIN must be a join token, true or false/],
    [{ COPYCAT_LISTEN: 'a:b' }, /COPYCAT_LISTEN must be 'host:port'/],
  ])('gets an error that explains %j', async (env, message) => {
    await expect(place({ ...shop, ...env }, 'shop-0')).rejects.toThrow(message)
  })

  it("does not become a client while it has a member's data", async () => {
    const directory = newFolder()
    const env = { ...shop, COPYCAT_DATA_DIR: directory }
    expect((await place(env)).kind).toBe('client')

    writeFileSync(join(directory, 'identity'), '')
    await expect(place(env)).rejects.toThrow(/COPYCAT_ID must say which member this is .* holds a member/)
  })
})

describe('the local cluster', () => {
  it('draws its secret once, also for callers at the same time, and hides it from git', async () => {
    const directory = join(newFolder(), '.copycat')

    const [first, ...others] = await Promise.all([1, 2, 3, 4].map(() => ensureLocalCluster(directory)))
    const later = await ensureLocalCluster(directory)

    expect(others).toEqual([first, first, first])
    expect(later).toEqual(first)
    expect(readFileSync(join(directory, '.gitignore'), 'utf8')).toBe('*\n')
  })

  it('writes its secret as Prettier would', async () => {
    const directory = newFolder()

    const { secret } = await ensureLocalCluster(directory)

    expect(readFileSync(join(directory, 'local.json'), 'utf8')).toBe(`{ "secret": "${secret}" }\n`)
  })

  it('hides its secret from other users', { tags: 'posix' }, async () => {
    const directory = join(newFolder(), '.copycat')
    const groupAndOthers = 0o077

    await ensureLocalCluster(directory)

    expect(statSync(join(directory, 'local.json')).mode & groupAndOthers).toBe(0)
  })

  it('does not take the directory of a configured member', async () => {
    const directory = newFolder()
    writeFileSync(join(directory, 'identity'), '')

    await expect(ensureLocalCluster(directory)).rejects.toThrow('COPYCAT_MEMBERS must list the members')
  })
})

describe('a variable with a mistake in its name', () => {
  it.each([
    ['COPYCAT_CLUSTERID', 'COPYCAT_CLUSTER_ID'],
    ['COPYCAT_MEMBER_ID', 'COPYCAT_ID'],
    ['COPYCAT_MEMBER', 'COPYCAT_MEMBERS'],
    ['copycat_data_dir', 'COPYCAT_DATA_DIR'],
  ])('such as %s is refused', (wrong, right) => {
    expect(() => readSettings({}, { [wrong]: '1' })).toThrow(`variable ${wrong} is unknown: did you mean ${right}?`)
  })

  it('is not assumed for the variables that Kubernetes sets, or if the setting has a value', async () => {
    const env = { ...shop, COPYCAT_PORT: 'tcp://10.0.0.1:5001', COPYCAT_SERVICE_HOST: '10.0.0.1', COPYCAT_SECRETS: 'of the app' }

    expect(await place(env)).toMatchObject({ kind: 'client' })
  })
})

describe('COPYCAT_SECRET', () => {
  const fresh = 'the new secret of members'
  const old = 'the old secret of members'

  it('can list several secrets, for members and for clients', () => {
    const env = { COPYCAT_SECRET: `${fresh}, ${old}\n` }

    expect(secretsOf(readSettings({}, env))).toEqual({ members: [fresh, old] })
    expect(secretsOf(readSettings({ client: 'web' }, env))).toEqual({ clients: { web: [fresh, old] } })
  })

  it.each([
    [{ COPYCAT_SECRET: old }, { members: [fresh] }, 'must not be set together with secrets.members'],
    [
      { COPYCAT_SECRET: old, COPYCAT_CLIENT: 'web' },
      { clients: { web: [fresh] } },
      'must not be set together with secrets.clients.web',
    ],
    [{ COPYCAT_SECRET: `${old},short` }, undefined, 'must be at least 16 bytes'],
    [{ COPYCAT_CLIENT: 'web' }, undefined, "must hold the client's secret"],
  ])('is rejected in %j with the secrets %j', (env, secrets, message) => {
    expect(() => secretsOf(readSettings({}, env), secrets)).toThrow(`COPYCAT_SECRET ${message}`)
  })
})

describe('the data directory', () => {
  it.each([
    '"/data"',
    "'/data'",
    '“/data”',
    '‘/data’',
    '„/data“',
    ' /data',
    '~/data',
    '$HOME/data',
    '${HOME}/data',
    '/home/$USER/data',
    '/data-$(POD_NAME)',
    '/data # the volume',
    '/data # see /etc/fstab',
    '/data #volume',
    '/data   #1',
  ])('is refused if its variable or option is %j', (path) => {
    expect(() => readSettings({}, { COPYCAT_DATA_DIR: path })).toThrow('COPYCAT_DATA_DIR contains')
    expect(() => readSettings({ dataDir: path }, {})).toThrow('dataDir contains')
  })

  it.each([
    '/my disk #2',
    '/my #disk/data',
    '/c#',
    '/ENV=prod/data',
    '/ada’s',
    "/ada's data",
    'data/1',
    'C:\\PROGRA~1\\shop',
    '\\\\box\\d$\\shop',
  ])('may be %j', (path) => {
    expect(readSettings({}, { COPYCAT_DATA_DIR: path }).dataDir).toBe(path)
  })
})

it('does not take a port for the name of a host', () => {
  expect(() => readSettings({}, { COPYCAT_ADDRESS: '5001' })).toThrow('must be the host or host:port')
})

it('names the byte order mark that an environment file has put before a variable', () => {
  expect(() => readSettings({}, { '\ufeffCOPYCAT_MEMBERS': 'a,b,c' })).toThrow('without a byte order mark')
})

it.each(['/srv/APP_ENV=prod/data', '/mnt/by-UUID=1234/data', '/srv/K8S_ENV=prod', '/data/tenantID=42'])(
  'accepts the directory %s',
  (dataDir) => {
    expect(readSettings({}, { COPYCAT_DATA_DIR: dataDir }).dataDir).toBe(dataDir)
  },
)

it('accepts a client that is named like the subject of a certificate', () => {
  expect(readSettings({}, { COPYCAT_CLIENT: 'O=acme, OU=shop' })).toMatchObject({ client: 'O=acme, OU=shop' })
})

it.each([
  ['True', true],
  ['FALSE', false],
])('reads COPYCAT_JOIN=%s as %s', (text, join) => {
  expect(readSettings({}, { COPYCAT_JOIN: text }).join).toBe(join)
})

it.each([
  ['COPYCAT_MEMBERS', 'a:5001COPYCAT_SECRET=s3cr3t.s3cr3t.s3cr3t'],
  ['COPYCAT_ID', '1\rCOPYCAT_SECRET=s3cr3t.s3cr3t.s3cr3t'],
  ['COPYCAT_DATA_DIR', '/data/COPYCAT_SECRET=s3cr3t.s3cr3t.s3cr3t'],
  ['COPYCAT_DATA_DIR', 'dataPASSWORD=s3cr3t'],
  ['COPYCAT_DATA_DIR', '/var/lib/copycat-1API_KEY=s3cr3t'],
  ['COPYCAT_ID', '1db_password=s3cr3t'],
  ['COPYCAT_ADDRESS', 'box1DATABASE_URL=postgres://shop:s3cr3t@db/shop'],
  ['COPYCAT_SECRET', 's3cr3t.s3cr3t.s3cr3tCOPYCAT_ID=1'],
])('names two joined lines in %s=%j, without quoting them', async (name, value) => {
  const error: unknown = await place({ ...shop, [name]: value }).catch((error: unknown) => error)

  expect(inspect(error)).toContain(`${name} contains another variable`)
  expect(inspect(error)).not.toContain('s3cr3t')
})
