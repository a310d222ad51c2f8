import path from 'node:path'
import * as all from '@copycat/all'
import { copycatVersion } from '@copycat/raft/internal'
import { CommitLog } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { updatesGolden } from '@copycat-tooling/vitest-config/golden'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { listReleases, saveRecording, unpackRecording } from '@copycat-tooling/vitest-config/recordings'
import { resources, samples } from './samples.ts'

// The promise about stored data covers every package, and only this one depends on them all. Each folder of `golden` has what one
// release wrote: a member's directory, its backup, and two commit logs.

const golden = path.join(import.meta.dirname, 'golden')
const newPath = temporaryFiles()
const cleanedEntries = { 'commit-log': [], 'cleaned-commit-log': [3, 20, 21, 39] }
const indexes = Array.from({ length: 40 }, (_, at) => at + 1)
const entryAt = (index: number): string => `entry ${index} `.repeat(20)

async function openMember(directory: string, options: { restore?: string } = {}): Promise<all.CopycatReplica> {
  const replica = await all.CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    bootstrap: 'single',
    transport: new all.LocalTransport({ network: new all.LocalNetwork(), logger: silentLogger }),
    storage: new all.Storage({ directory }),
    resources,
    logger: silentLogger,
    ...options,
  })
  onTestFinished(() => replica.close())
  return replica
}

function openLog(directory: string): Promise<CommitLog> {
  return CommitLog.open({ directory, maxSegmentSize: 2_048 })
}

async function record(directory: string): Promise<void> {
  const member = await openMember(path.join(directory, 'member'))
  for (const [name, sample] of Object.entries(samples)) await sample.write(member, `/snapshot/${name}`)
  await member.server.cluster.backup(path.join(directory, 'backup.snap'))
  for (const [name, sample] of Object.entries(samples)) await sample.write(member, `/log/${name}`)
  await member.close()

  for (const [name, cleaned] of Object.entries(cleanedEntries)) {
    await using log = await openLog(path.join(directory, name))
    for (const index of indexes) await log.append(Buffer.from(entryAt(index)))
    for (const index of cleaned) log.clean(index)
    await log.reclaim()
  }
}

function unpack(release: string): string {
  const directory = newPath()
  unpackRecording(release, directory, golden)
  return directory
}

it.runIf(updatesGolden && !listReleases(golden).includes(copycatVersion))('records this release', async () => {
  // The errors of jobs are stored with their stacks, which would name the files of the machine that records them.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  onTestFinished(() => void (Error.stackTraceLimit = stackTraceLimit))

  const directory = newPath()
  await record(directory)
  saveRecording(directory, copycatVersion, golden)
})

it('this release is recorded', () => {
  expect(listReleases(golden), 'run `pnpm update-golden` at the root').toContain(copycatVersion)
})

describe.each([...new Set([...listReleases(golden), copycatVersion])])('with the files of %s', (release) => {
  it.each(Object.entries(samples))('a member has the data of %s, from its snapshot and its log', async (name, sample) => {
    const member = await openMember(path.join(unpack(release), 'member'))

    await sample.check(member, `/snapshot/${name}`)
    await sample.check(member, `/log/${name}`)
  })

  it('a new cluster begins with the backup', async () => {
    const member = await openMember(newPath(), { restore: path.join(unpack(release), 'backup.snap') })

    for (const [name, sample] of Object.entries(samples)) await sample.check(member, `/snapshot/${name}`)
  })

  it.each(Object.entries(cleanedEntries))('the %s has its entries, and takes more', async (name, cleaned: number[]) => {
    await using log = await openLog(path.join(unpack(release), name))
    await log.append(Buffer.from(entryAt(41)))

    const entries = await Array.fromAsync(log.entries(), ([index, entry]) => [index, Buffer.from(entry).toString()])

    const kept = [...indexes, 41].filter((index) => !cleaned.includes(index))
    expect(entries).toEqual(kept.map((index) => [index, entryAt(index)]))
  })
})
