import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { Log } from '../src/log/log.ts'
import type { StorageFailedError } from '../src/errors.ts'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'

const context = new SystemContext()

it.each(['removed', 'cut'])('a log stops when another program has %s one of its files (D18)', async (change) => {
  const fileSystem = new MemoryFileSystem()
  const member = await new Storage({ directory: 'data', fileSystem, maxSegmentSize: 4_096 }).open({
    memberId: 1,
    context,
    logger: silentLogger,
  })
  const { incarnation } = member.identity

  await member.storeBootstrap({ clusterId: '0123456789abcdef0123456789abcdef', members: [{ id: 1, incarnation }] })
  let log: Log | undefined
  const failure = await new Promise<StorageFailedError>((resolve, reject) => {
    member
      .openLog({ failed: resolve })
      .then(async (opened) => {
        log = opened
        const [name] = (await fileSystem.list('data/log')).filter((each) => each.endsWith('.seg'))
        if (change === 'removed') await fileSystem.unlink(`data/log/${name}`)
        else {
          const segment = await fileSystem.open(`data/log/${name}`)
          await segment.truncate(600)
        }
      })
      .catch(reject)
  })
  expect((failure.cause as Error).message).toMatch(/removed or truncated data\/log\/0+1-1\.seg/)

  const body = new Uint8Array(8)
  log!.append({ kind: 'noop', firstIndex: 1, count: 1, term: 1, time: 1, body, bodyCrc: context.checksum(body) })
  expect(await new Promise((resolve) => log!.sync(resolve))).toBe(failure)

  await member.close()
})
