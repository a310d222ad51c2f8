// @module-tag heavy
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { AdminClient } from '@copycat/client'
import { parseAddress } from '@copycat/protocol'
import { DistributedMap } from '@copycat/resources-collections'
import { NodeFileSystem } from '@copycat/storage'
import { quotaErrors } from '@copycat/storage/test/white-box'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { encodeJoinToken } from '../src/environment/join-token.ts'
import { readSettings } from '../src/environment/settings.ts'
import { memberSettings } from '../src/environment/stored-settings.ts'
import type { CopycatInstance } from '../src/index.ts'
import { Box, boxes, membersOf } from './boxes.ts'

const oldSecret = 'the old secret of the members'
const newSecret = 'the new secret of the members'
const eventually = { timeout: 20_000 }

async function write(copycat: CopycatInstance, value: string): Promise<void> {
  const map = await copycat.create('/data', DistributedMap)
  await map.set('key', value)
}

async function read(copycat: CopycatInstance): Promise<unknown> {
  const map = await copycat.create('/data', DistributedMap)
  return map.get('key')
}

async function problemsOf(copycat: CopycatInstance): Promise<string[]> {
  return (await copycat.health()).problems.map(({ code }) => code)
}

/** Starts a cluster on the first box and stores a value. The others join at the same time; `joiner` is the first of them. */
async function grow([first, ...others]: readonly Box[]) {
  const founder = await first!.open({ bootstrap: 'single' })
  await write(founder, 'stored')

  const token = await founder.joinToken()
  const joined = await Promise.all(others.map((box) => box.open({ join: token })))
  return { founder, joiner: joined[0]!, all: [founder, ...joined], token }
}

async function waitForInit(box: Box): Promise<CopycatInstance> {
  const copycat = await box.open({ waitForCluster: false })
  await expect.poll(async () => (await copycat.health()).problems[0]?.message).toContain('`copycat init` has not been run')
  return copycat
}

describe('a member with an address', () => {
  it('waits until its cluster is created, whatever its variables say', async () => {
    const [box] = await boxes(1)
    vi.stubEnv('COPYCAT_BOOTSTRAP', 'single')
    onTestFinished(() => void vi.unstubAllEnvs())
    const copycat = await waitForInit(box)
    await expect(box.open({ bootstrap: 'single' })).rejects.toMatchObject({ option: 'bootstrap' })

    await using admin = new AdminClient(copycat.connection)
    const clusterId = await admin.init()

    await expect.poll(() => box.file.clusterId).toBe(clusterId)
    expect(box.warnings).toEqual([])
  })

  it('starts a cluster without a warning, and later needs only its address and directory', async () => {
    const [box] = await boxes(1)
    const { founder } = await grow([box])
    await founder.close()

    const again = await box.open()

    expect(await read(again)).toBe('stored')
    expect(await problemsOf(again)).toEqual([])
    expect(box.warnings).toEqual([])
    expect(box.file.clusterId).toBe(again.server!.status.clusterId)
  })

  it(
    'keeps its secret in one private file, and out of the log, a backup and its log lines',
    { tags: ['heavy', 'posix'] },
    async () => {
      const both = await boxes(2)
      const { founder, token } = await grow(both)
      mkdirSync(join(both[0].dataDir, 'copies'))
      await founder.server!.cluster.backup(join(both[0].dataDir, 'copies/backup'))

      for (const { dataDir, file, lines } of both) {
        const secret = file.secrets[0]!
        const memberFile = join(dataDir, 'member.json')
        const paths = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map((name) => join(dataDir, name))
        const holders = paths.filter((path) => statSync(path).isFile() && readFileSync(path).includes(secret))

        expect(holders).toEqual([memberFile])
        expect(statSync(memberFile).mode & 0o777).toBe(0o600)
        expect(lines.filter((line) => line.includes(secret) || line.includes(token))).toEqual([])
      }
    },
  )

  it.each([
    ['join', { join: true }],
    ['memberId', { bootstrap: 'single', memberId: 1 }],
    ['clusterId', { bootstrap: 'single', clusterId: 'a'.repeat(32) }],
    ['address', { bootstrap: 'single', address: '0.0.0.0:5001' }],
    ['COPYCAT_DATA_DIR', { bootstrap: 'single', dataDir: undefined }],
    ['dataDir', { role: 'client' }],
  ] as const)('names %s and leaves an empty directory alone, given %j', async (option, options) => {
    const [box] = await boxes(1)

    await expect(box.open(options)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option })
    expect(readdirSync(box.dataDir)).toEqual([])
  })

  it('still counts as empty if its first start ended before the bootstrap, and not if it ended just after', async () => {
    const [box, other] = await boxes(2)
    const { founder } = await grow([box])
    await founder.close()

    // The file gets the cluster's id only after the bootstrap. Only `box` also has a log.
    const unfinishedFile = JSON.stringify({ ...box.file, clusterId: undefined })
    for (const { dataDir } of [box, other]) writeFileSync(join(dataDir, 'member.json'), unfinishedFile)

    await expect(other.open({ openTimeout: 1_000 })).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })

    const reopened = await box.open()
    expect(await read(reopened)).toBe('stored')
  })

  it('does not take a directory that it cannot read for an empty one', { tags: 'posix' }, async () => {
    const [box] = await boxes(1)
    // Unlike missing permissions, a loop also stops root.
    const dataDir = join(box.dataDir, 'loop')
    symlinkSync(dataDir, dataDir)

    await expect(box.open({ dataDir })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'dataDir' })
  })

  it.each([
    ['lock', 'lock', { bootstrap: 'single' }],
    ['file', 'open', { bootstrap: 'single' }],
    ['local cluster', 'lock', { address: undefined }],
  ] as const)('names a used-up quota if it cannot create its %s', { tags: 'posix' }, async (_, operation, options) => {
    const [box] = await boxes(1)
    const failing = vi.spyOn(NodeFileSystem.prototype, operation).mockRejectedValue(quotaErrors.asynchronous)
    onTestFinished(() => failing.mockRestore())

    await expect(box.open(options)).rejects.toThrow('EDQUOT: disk quota exceeded')
  })

  it('names its file if that is missing', async () => {
    const [box] = await boxes(1)
    const copycat = await box.open({ bootstrap: 'single' })
    await copycat.close()

    rmSync(join(box.dataDir, 'member.json'))

    await expect(box.open()).rejects.toThrow(/^\S+member\.json is missing/)
  })

  it("takes over a development cluster's directory with the member list from its error", async () => {
    const [box] = await boxes(1)
    const development = await box.open({ address: undefined })
    await write(development, 'from development')
    await development.close()

    await expect(box.open()).rejects.toThrow(new RegExp(`development cluster.* also set COPYCAT_MEMBERS to ${box.address}\\.`))

    const member = await box.open({ members: box.address, secret: newSecret })
    expect(await read(member)).toBe('from development')
  })

  it('does not quote a damaged file', async () => {
    const [box] = await boxes(1)
    writeFileSync(join(box.dataDir, 'member.json'), `{ "secrets": [${oldSecret}] }`)

    await expect(box.open({ bootstrap: 'single' })).rejects.toThrow(/^\S+member\.json is damaged\. Check/)
  })

  it('is returned again by a second call, which need not repeat how it was set up', async () => {
    const [box] = await boxes(1)

    const [first, second] = await Promise.all([box.open({ bootstrap: 'single' }), box.open({ bootstrap: 'single' })])

    expect(second).toBe(first)
    expect(await box.open()).toBe(first)
  })

  it('does not write its file again for a second process, because the first may be completing it', async () => {
    const [box] = await boxes(1)
    const given = readSettings({ address: box.address, dataDir: box.dataDir }, {})
    const ports = { secrets: undefined, createTransport: () => expect.unreachable() }
    const fileId = (): bigint => statSync(join(box.dataDir, 'member.json'), { bigint: true }).ino

    const first = await memberSettings(given, ports)
    const idBefore = fileId()
    const second = await memberSettings(given, ports)

    expect(second).toEqual(first)
    expect(fileId()).toBe(idBefore)
  })

  it('may change its address while it is the only member', async () => {
    const [box, other] = await boxes(2)
    const { founder } = await grow([box])
    await founder.close()

    const moved = await box.open({ address: other.address })

    expect(await read(moved)).toBe('stored')
    expect(box.file.members).toEqual([{ id: 1, ...parseAddress(other.address) }])
  })

  it('refuses to start as a copy of the only member if it is meant to join that member', async () => {
    const [first, clone] = await boxes(2)
    const { founder, token } = await grow([first])
    await founder.close()

    cpSync(first.dataDir, clone.dataDir, { recursive: true })

    await expect(clone.open({ join: token })).rejects.toMatchObject({ code: 'COPYCAT_IDENTITY' })
  })

  it('refuses a token as an image that was started before, even at an address in that token', async () => {
    const [first, second, image] = await boxes(3)
    const original = await image.open({ bootstrap: 'single' })
    await original.close()
    cpSync(image.dataDir, first.dataDir, { recursive: true })
    const { founder, joiner, token } = await grow([first, second])

    await expect(image.open({ join: token })).rejects.toMatchObject({ code: 'COPYCAT_IDENTITY' })

    await joiner.close()
    const asReplacement = { join: await founder.joinToken(), address: second.address }
    await expect(image.open(asReplacement)).rejects.toMatchObject({ code: 'COPYCAT_IDENTITY' })
  })

  it.each([
    { keptId: 1, removedId: 2 },
    { keptId: 2, removedId: 1 },
  ])('starts with its old token after the cluster has shrunk to member $keptId', async ({ keptId, removedId }) => {
    const both = await boxes(2)
    const { founder, all } = await grow(both)
    const token = await founder.joinToken()
    const kept = all.find(({ server }) => server!.memberId === keptId)!
    const box = both[all.indexOf(kept)]!
    await kept.server!.cluster.remove(removedId)
    await expect.poll(() => box.file.members.length, eventually).toBe(1)

    await kept.close()
    const reopened = await box.open({ join: token })

    expect(await read(reopened)).toBe('stored')
  })

  it('refuses to start as a clone, and moves with the member list from its error', async () => {
    const [first, second, clone] = await boxes(3)
    const { joiner } = await grow([first, second])
    await joiner.close()
    cpSync(second.dataDir, clone.dataDir, { recursive: true })

    const error = (await clone.open().catch((thrown: unknown) => thrown)) as Error
    expect(error).toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'address' })
    await expect(clone.open({ address: undefined })).rejects.toMatchObject({ option: 'COPYCAT_ADDRESS' })

    const suggestedMembers = /COPYCAT_MEMBERS=(\S+)/.exec(error.message)![1]!
    const moved = await clone.open({ members: suggestedMembers })
    await moved.close()

    const reopened = await clone.open()
    expect(await read(reopened)).toBe('stored')
    await expect.poll(() => first.file.members, eventually).toContainEqual({ id: 2, ...parseAddress(clone.address) })
  })

  it('remembers a move of all members, even if they close as soon as they have opened', async () => {
    const [first, second, ...places] = await boxes(4)
    const { founder, all } = await grow([first, second])
    await founder.server!.cluster.promote(2)
    for (const copycat of all.toReversed()) await copycat.close()

    const [one, two] = places.map(({ address }) => address)

    // One process cannot open the same list twice, so the second list has a spare entry.
    const moved = await Promise.all([
      first.open({ address: one, members: `${one},${two}` }),
      second.open({ address: two, members: `${one},${two},127.0.0.1:1` }),
    ])
    await Promise.all(moved.map((copycat) => copycat.close()))
    const again = await Promise.all([first.open({ address: one }), second.open({ address: two })])

    expect(await Promise.all(again.map(read))).toEqual(['stored', 'stored'])
  })

  it('reports bootstrap as unsafe once there are other members, until it is restarted without', async () => {
    const [first, second] = await boxes(2)
    const { founder } = await grow([first, second])
    await expect.poll(() => problemsOf(founder), eventually).toEqual(['COPYCAT_UNSAFE_BOOTSTRAP'])

    await founder.close()
    const again = await first.open({ bootstrap: 'single' })
    await expect.poll(() => problemsOf(again), eventually).toEqual(['COPYCAT_UNSAFE_BOOTSTRAP'])

    await again.close()
    const safe = await first.open()
    await expect.poll(() => problemsOf(safe), eventually).toEqual([])
  })

  it('reports a peer that has started a second cluster with another secret', async () => {
    const [first, second] = await boxes(2)
    const { founder, joiner } = await grow([first, second])

    await founder.close()
    const reinstalled = await new Box(first.address).open({ bootstrap: 'single' })

    await expect.poll(() => problemsOf(reinstalled), eventually).toContain('COPYCAT_SPLIT_BRAIN')
    await expect.poll(() => problemsOf(joiner), eventually).toContain('COPYCAT_TRANSPORT_AUTHENTICATION')
    expect(second.warnings.filter((line) => line.includes("rejects this member's secret"))).toHaveLength(1)
  })

  it('stores an explicit list of secrets, but only once it has opened with them', async () => {
    const [first, second] = await boxes(2)
    const founder = await first.open({ bootstrap: 'single', secret: `${oldSecret},${newSecret}` })
    const joined = await second.open({ join: await founder.joinToken() })
    await joined.close()

    // The error can only name the secret if the directory has opened by then, which takes a while on the disk of a Mac.
    await expect(second.open({ secret: 'a mistyped secret of the members', openTimeout: 3_000 })).rejects.toThrow(/secret/)
    expect(second.file.secrets).toEqual([oldSecret, newSecret])

    const rotated = await second.open({ secrets: { members: [newSecret, oldSecret] } })
    await rotated.close()
    await second.open()
    expect(second.file.secrets).toEqual([newSecret, oldSecret])
  })

  it('founds a new cluster from a backup, for which the old tokens are worthless', { tags: 'heavy' }, async () => {
    const [first, second] = await boxes(2)
    const { founder, token } = await grow([first])
    const restore = join(new Box(first.address).dataDir, 'backup')
    await founder.server!.cluster.backup(restore)
    await founder.close()

    const restored = await new Box(first.address).open({ bootstrap: 'single', restore })

    await expect(second.open({ join: token })).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_AUTHENTICATION' })

    const newToken = await restored.joinToken()
    const joiner = await second.open({ join: newToken })
    expect(await read(joiner)).toBe('stored')
  })
})

describe('joining with a token', () => {
  it('gives small ids to machines that join at once, and all three vote', async () => {
    const three = await boxes(3)

    const { founder, all } = await grow(three)

    await expect.poll(() => membersOf(founder), eventually).toBe('1 voter, 2 voter, 3 voter')
    expect(await Promise.all(all.map(read))).toEqual(['stored', 'stored', 'stored'])
    await expect.poll(() => three.map(({ file }) => file.members.length), eventually).toEqual([3, 3, 3])
    expect(three.slice(1).flatMap(({ warnings }) => warnings)).toEqual([])
  })

  it('replaces a dead member at its address, even with a token that names no other', { tags: 'heavy' }, async () => {
    const three = await boxes(3)
    const { founder, joiner, token } = await grow(three)
    await expect.poll(() => membersOf(joiner), eventually).toBe('1 voter, 2 voter, 3 voter')

    await founder.drain()
    const replacement = await new Box(three[0].address).open({ join: token, bootstrap: 'single' })

    expect(replacement.server!.memberId).toBe(1)
    expect(await read(replacement)).toBe('stored')
    await expect.poll(() => membersOf(replacement), eventually).toBe('1 voter, 2 voter, 3 voter')
  })

  it('only checks the cluster of a token that is left in the settings, and does not undo a removal', async () => {
    const [first, second] = await boxes(2)
    const { founder, joiner } = await grow([first, second])
    const outdated = encodeJoinToken(first.file.clusterId!, [{ id: 7, host: '127.0.0.1', port: 1 }], [oldSecret])

    // Neither the members nor the secret of this token are right.
    await joiner.close()
    const rejoined = await second.open({ join: outdated })
    await rejoined.close()

    await founder.server!.cluster.remove(2)
    const current = await founder.joinToken()
    await expect(second.open({ join: current })).rejects.toMatchObject({ code: 'COPYCAT_REMOVED' })
  })

  it('forgets a removed member, whose machine can join again under a new id', async () => {
    const [first, second] = await boxes(2)
    const { all, token } = await grow([first, second])
    await Promise.all(all.map((copycat) => copycat.close()))

    const founder = await first.open()
    await founder.server!.cluster.remove(2)

    const again = new Box(second.address)
    await again.open({ join: token })

    await expect.poll(() => problemsOf(founder), eventually).toEqual([])
    expect(membersOf(founder)).toBe('1 voter, 3 learner')
    expect(again.warnings).toEqual([])
  })

  it('fails with a code for each mistake, leaves no trace, and then succeeds', { tags: 'heavy' }, async () => {
    const [first, second, nobody] = await boxes(3)
    const { founder, token } = await grow([first])
    const { clusterId, members, secrets } = first.file

    const tokens = {
      truncated: token.slice(0, -1),
      ofOtherCluster: encodeJoinToken('a'.repeat(32), members, secrets),
      withWrongSecret: encodeJoinToken(clusterId!, members, [oldSecret]),
      ofDeadMember: encodeJoinToken(clusterId!, [{ id: 1, ...parseAddress(nobody.address) }], secrets),
      ofRemoteMember: encodeJoinToken(clusterId!, [{ id: 1, host: 'box1', port: 5001 }], secrets),
    }
    const mistakes = [
      ['COPYCAT_INVALID_TOKEN', { join: tokens.truncated }],
      ['COPYCAT_INVALID_TOKEN', { join: tokens.ofOtherCluster }],
      ['COPYCAT_TRANSPORT_AUTHENTICATION', { join: tokens.withWrongSecret }],
      ['COPYCAT_TRANSPORT_CONNECT_FAILED', { join: tokens.ofDeadMember }],
      ['COPYCAT_UNREACHABLE_ADDRESS', { join: tokens.ofRemoteMember }],
      ['COPYCAT_UNREACHABLE_ADDRESS', { join: token, address: 'box2:5001' }],
      ['COPYCAT_UNREACHABLE_ADDRESS', { join: token, address: first.address, listen: second.address }],
      ['COPYCAT_UNREACHABLE_ADDRESS', { join: token, address: nobody.address, listen: second.address }],
    ] as const

    for (const [code, options] of mistakes) {
      await expect(second.open(options)).rejects.toMatchObject({ code })
      expect(existsSync(join(second.dataDir, 'member.json'))).toBe(false)
      expect(membersOf(founder)).toBe('1 voter')
    }

    const joiner = await second.open({ join: token })
    expect(joiner.server!.memberId).toBe(2)
  })

  it("refuses an address that leads to a running member, and leaves that member's place alone", async () => {
    const [first, second, third] = await boxes(3)
    const { joiner, token } = await grow([first, second])

    const joining = third.open({ join: token, address: second.address, listen: third.address })

    await expect(joining).rejects.toMatchObject({ code: 'COPYCAT_UNREACHABLE_ADDRESS' })
    expect(await read(joiner)).toBe('stored')
  })

  it('gives a new id to a machine at the address that a member has only just left', async () => {
    const [first, second] = await boxes(2)
    const { founder } = await grow([first])
    await founder.close()

    const moved = await first.open({ address: second.address })
    const joined = await new Box(first.address).open({ join: await moved.joinToken(), openTimeout: 20_000 })

    expect(joined.server!.memberId).toBe(2)
    expect(await read(joined)).toBe('stored')
  })

  it('takes a directory in which a member has only waited for its cluster', async () => {
    const [first, second] = await boxes(2)
    const { token } = await grow([first])
    await waitForInit(second).then((waiting) => waiting.close())

    const joiner = await second.open({ join: token })

    expect({ id: joiner.server!.memberId, value: await read(joiner) }).toEqual({ id: 2, value: 'stored' })
  })

  it('says that a majority is missing', { tags: 'heavy' }, async () => {
    const [first, second, third] = await boxes(3)
    const { founder, joiner } = await grow([first, second])
    const token = await joiner.joinToken()

    await founder.close()

    await expect(third.open({ join: token })).rejects.toMatchObject({
      code: 'COPYCAT_TIMEOUT',
      message: expect.stringContaining('without a majority'),
    })
  })

  it('refuses a directory of another cluster, whether it is running or not, and keeps its data', async () => {
    const [first, second] = await boxes(2)
    const [{ token }, { founder }] = await Promise.all([grow([first]), grow([second])])
    await expect(second.open({ join: token })).rejects.toMatchObject({ code: 'COPYCAT_IDENTITY' })

    await founder.close()
    const reopened = await second.open()
    expect(await read(reopened)).toBe('stored')

    rmSync(join(second.dataDir, 'member.json'))
    await expect(second.open({ join: token })).rejects.toMatchObject({ code: 'COPYCAT_IDENTITY' })
    await expect(second.open({ bootstrap: 'single' })).rejects.toMatchObject({ option: 'COPYCAT_MEMBERS' })
  })
})

describe('joinToken', () => {
  it("works in a client that has the members' secret, and in no other", async () => {
    const [first, second] = await boxes(2)
    const secrets = { members: [oldSecret], clients: { web: [newSecret] } }
    const founder = await first.open({ bootstrap: 'single', secrets, permissions: [{ client: 'web', access: ['admin'] }] })
    const asClient = { members: first.address, address: undefined, dataDir: undefined }
    const web = await second.open({ ...asClient, client: 'web', secret: newSecret })

    await expect(web.joinToken()).rejects.toMatchObject({ code: 'COPYCAT_FORBIDDEN' })

    await web.close()
    const client = await second.open({ ...asClient, secret: oldSecret })
    expect(await client.joinToken()).toBe(await founder.joinToken())
  })

  const asScript = { address: undefined, role: 'client', waitForCluster: false } as const

  it('is out of reach for a script whose directory holds no member', async () => {
    const [empty] = await boxes(1)

    await expect(empty.open({ ...asScript, secret: oldSecret })).rejects.toThrow(/holds no member/)
  })

  it("works in a script that only knows a member's directory, and fails at once if no member runs", async () => {
    const [box, copy] = await boxes(2)
    const { founder, token } = await grow([box])
    cpSync(join(box.dataDir, 'member.json'), join(copy.dataDir, 'member.json'))

    const script = await copy.open(asScript)
    expect(await script.joinToken()).toBe(token)

    await founder.close()
    await expect(script.joinToken()).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECT_FAILED' })
  })

  it('is refused by a development cluster', async () => {
    const [box] = await boxes(1)
    const development = await box.open({ address: undefined })

    await expect(development.joinToken()).rejects.toMatchObject({ option: 'COPYCAT_ADDRESS' })
  })
})

describe('a member that is still opening', () => {
  it('has a server, which can remove a lost voter by force', async () => {
    const [first, second] = await boxes(2)
    const { founder, all } = await grow([first, second])
    await founder.server!.cluster.promote(2)
    for (const copycat of all.toReversed()) await copycat.close()

    const survivor = await first.open({ waitForCluster: false })
    await survivor.server!.cluster.remove(2, { force: true })

    expect(await read(survivor)).toBe('stored')
    expect(first.file.members).toHaveLength(1)
  })
})
