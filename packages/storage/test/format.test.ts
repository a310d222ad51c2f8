import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expectGolden } from '@copycat-tooling/vitest-config/golden'
import { it } from 'vitest'
import { randomOf } from './random-of.ts'

/** Draws the same incarnation each time. */
class RepeatableContext extends SystemContext {
  override random(): ReturnType<typeof randomOf> {
    return randomOf(1)
  }
}

/** Lines of 16 bytes with their offsets. Lines of zeros are left out. */
function linesOf(bytes: Uint8Array): string[] {
  const lines: string[] = []
  for (let at = 0; at < bytes.length; at += 16) {
    const line = Buffer.from(bytes.subarray(at, at + 16))
    if (line.some((byte) => byte !== 0)) lines.push(`${at}: ${line.toString('hex')}`)
  }

  return lines
}

it('every byte of the files is as in the golden file', async () => {
  const context = new RepeatableContext()
  const fileSystem = new MemoryFileSystem()
  const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 2_048 })
  const member = await storage.open({ memberId: 3, context, logger: silentLogger })
  const { incarnation } = member.identity

  await member.storeBootstrap({ clusterId: '0123456789abcdef0123456789abcdef', members: [{ id: 3, incarnation }] })
  await new Promise((resolve) => {
    member.storeHardState({ currentTerm: 7, votedFor: incarnation }, resolve)
  })

  const log = await member.openLog()
  log.reset({ index: 300, term: 6 })

  const body = new TextEncoder().encode('\u0006\0\0\0record')
  log.append({
    kind: 'commands',
    firstIndex: 301,
    count: 1,
    term: 7,
    time: 1_700_000_000_000,
    body,
    bodyCrc: context.checksum(body),
  })
  await new Promise((resolve) => log.sync(resolve))

  const writer = await member.snapshots.create({ index: 300, term: 6 })
  for (const chunk of ['first', 'second']) writer.append(new TextEncoder().encode(chunk))
  await writer.publish()
  await member.close()

  const files: Record<string, string[]> = {}
  for (const folder of ['data', 'data/log', 'data/snapshots']) {
    for (const name of [...(await fileSystem.list(folder))].sort()) {
      const path = `${folder}/${name}`
      if (/identity|meta|seg|snap/.test(name)) files[path] = linesOf(fileSystem.contentOf(path)!)
    }
  }

  expectGolden(new URL('golden/formats.json', import.meta.url), files)
})
