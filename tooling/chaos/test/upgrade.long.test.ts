import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { bundle } from '@copycat-tooling/sim/bundle'
import { afterEach, expect, it } from 'vitest'
import { ProcessCluster } from '../src/process-cluster.ts'
import { Writers } from '../src/writers.ts'

let cluster: ProcessCluster | undefined

afterEach(() => cluster?.stop())

/** The program of a replica as a later version may be: its files have a newer format, and it speaks one more version. */
async function laterProgram(): Promise<URL> {
  const edits = [
    { file: 'storage/src/format-version.ts', replace: 'formatVersion = 4', by: 'formatVersion = 5' },
    { file: 'raft/src/wire/hello.ts', replace: 'max: 3 }', by: 'max: 4 }' },
  ]
  return pathToFileURL(await bundle(path.resolve(import.meta.dirname, '../src/replica-process.ts'), { edits }))
}

/** Every member takes a snapshot, so that there is one of its own version. */
async function takeSnapshots(running: ProcessCluster): Promise<void> {
  for (const { id } of running.members) await running.backup(id, path.join(running.directory, `backup-${id}`))
}

it('a cluster is upgraded under load, one member after the other, to a version with newer formats: no line is lost', async () => {
  const members = (cluster = await ProcessCluster.start({ stateMachine: 'append' }))
  const earlier = members.program
  const writers = await Writers.start(members.addresses)

  await takeSnapshots(members)
  members.program = await laterProgram()

  const gaps: string[] = []
  for (const { id } of members.members) {
    await members.replace(id)
    gaps.push(writers.takeGap())
  }

  await takeSnapshots(members)

  // What the later version has written stays readable for it.
  await members.replace(1)
  const count = await writers.stop()
  console.log(`${count} lines; longest gaps between two writes: ${gaps.join(', ')}`)
  expect(count).toBeGreaterThan(100)

  // The way back is a backup, or an empty directory while the others have the earlier version.
  await members.kill(1)
  members.program = earlier
  await expect(members.startMember(1)).rejects.toThrow('was written by a newer version (format 5)')
})
