import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
// #region store
import { CommitLog } from '@copycat/storage'

type Change = { key: string; value?: string } // without a value, it is a deletion
const decode = (entry: Uint8Array) => JSON.parse(new TextDecoder().decode(entry)) as Change

async function openStore(directory: string) {
  const log = await CommitLog.open({ directory })
  const indexes = new Map<string, number>() // where the value of each key is

  function apply(index: number, { key, value }: Change) {
    const previous = indexes.get(key)
    if (previous !== undefined) log.clean(previous)

    if (value === undefined) {
      indexes.delete(key)
      log.clean(index) // after the value, so that the key can't come back
    } else {
      indexes.set(key, index)
    }
  }

  async function write(change: Change) {
    const index = await log.append(Buffer.from(JSON.stringify(change)))
    apply(index, change)
  }

  for await (const [index, entry] of log.entries()) apply(index, decode(entry))

  return {
    async get(key: string) {
      const index = indexes.get(key)
      const entry = index === undefined ? undefined : await log.get(index)
      return entry && decode(entry).value
    },
    set: (key: string, value: string) => write({ key, value }),
    delete: (key: string) => write({ key }),
    close: () => log.close(), // await your writes first
  }
}
// #endregion store

const scratch = await mkdtemp(join(tmpdir(), 'commit-log-'))
const directory = join(scratch, 'orders')

// #region log
const log = await CommitLog.open({ directory })
await log.append(Buffer.from('placed')) // on disk when the promise resolves
await log.append(Buffer.from('paid'))

for await (const [index, entry] of log.entries()) {
  console.log(index, new TextDecoder().decode(entry)) // 1 placed, and then 2 paid
}
await log.close()
// #endregion log

const prices = await openStore(join(scratch, 'prices'))
await Promise.all([prices.set('tea', '3'), prices.set('tea', '4'), prices.set('milk', '1'), prices.delete('milk')])

// This leaves enough garbage for a pass.
for (let round = 0; round < 6; round++) await prices.set('menu', 'x'.repeat(1_000_000))
await prices.delete('menu')
await prices.close()

const reopened = await openStore(join(scratch, 'prices'))
assert.equal(await reopened.get('tea'), '4')
assert.equal(await reopened.get('milk'), undefined)
assert.equal(await reopened.get('menu'), undefined)
await reopened.close()

await rm(scratch, { recursive: true })
