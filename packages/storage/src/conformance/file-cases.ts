import assert from 'node:assert/strict'
import type { File } from '../file-system.ts'
import { type FileSystemCase, type FileSystemSetup, makeFile, pattern } from './file-system-setup.ts'

/** Cases about the content of files. */
export const fileCases: readonly FileSystemCase[] = [
  withFile('a write shows at once, also in another open file, and changes nothing around it', async (file, setup) => {
    file.write(pattern(100, 2), 50)

    const expected = pattern(1_000)
    expected.set(pattern(100, 2), 50)
    assert.deepEqual(bytesOf(await file.read(0, 1_000)), bytesOf(expected))

    const other = await setup.fileSystem.open(`${setup.directory}/file`)
    assert.deepEqual(bytesOf(await other.read(0, 1_000)), bytesOf(expected))
    await other.close()
  }),
  withFile('the caller may change its bytes after a write', async (file) => {
    const bytes = pattern(5_000, 2)
    file.write(bytes, 0)
    bytes.fill(0)
    assert.deepEqual(bytesOf(await file.read(0, 5_000)), bytesOf(pattern(5_000, 2)))
  }),
  withFile('a write beyond the end leaves zeros in between', async (file) => {
    file.write(pattern(10, 2), 9_000)
    assert.equal(await file.size(), 9_010)
    assert.deepEqual(bytesOf(await file.read(1_000, 8_010)), bytesOf([...new Uint8Array(8_000), ...pattern(10, 2)]))
  }),
  withFile('large pieces are written and read as a whole, however the system divides them', async (file) => {
    const bytes = pattern(5 * 1024 * 1024 + 7, 2)
    file.write(bytes, 3)
    assert.ok(Buffer.from(await file.read(3, bytes.length)).equals(bytes))
  }),
  withFile('a read returns fewer bytes only at the end of the file', async (file) => {
    assert.deepEqual(bytesOf(await file.read(990, 100)), bytesOf(pattern(1_000).subarray(990)))
    assert.equal((await file.read(1_000, 10)).length, 0)
    assert.equal((await file.read(5_000, 10)).length, 0)
  }),
  withFile('the bytes of a read belong to the caller', async (file) => {
    const bytes = await file.read(0, 1_000)
    file.write(new Uint8Array(1_000), 0)
    assert.deepEqual(bytesOf(bytes), bytesOf(pattern(1_000)))

    bytes.fill(9)
    assert.deepEqual(bytesOf(await file.read(0, 1_000)), bytesOf(new Uint8Array(1_000)))
  }),
  withFile('allocate adds zeros at the end, and never makes a file smaller', async (file) => {
    await file.allocate(3_000_000)
    assert.equal(await file.size(), 3_000_000)
    assert.deepEqual(bytesOf(await file.read(0, 2_000)), bytesOf([...pattern(1_000), ...new Uint8Array(1_000)]))
    assert.ok((await file.read(1_000, 3_000_000)).every((byte) => byte === 0))

    await file.allocate(10)
    assert.equal(await file.size(), 3_000_000)
  }),
  withFile('allocate overwrites the old content from the given place on', async (file) => {
    await file.allocate(2_000, 300)
    assert.deepEqual(bytesOf(await file.read(0, 3_000)), bytesOf([...pattern(300), ...new Uint8Array(1_700)]))
  }),
  withFile('truncate removes bytes for good: they are zeros when the file grows again', async (file) => {
    await file.truncate(100)
    assert.equal(await file.size(), 100)

    await file.truncate(1_000)
    assert.deepEqual(bytesOf(await file.read(0, 2_000)), bytesOf([...pattern(100), ...new Uint8Array(900)]))
  }),
  withFile('a file can be written while it is synced', async (file) => {
    const syncs: Promise<void>[] = []
    for (let index = 0; index < 20; index++) {
      file.write(pattern(500, index), index * 500)
      syncs.push(file.sync())
    }
    await Promise.all(syncs)

    for (let index = 0; index < 20; index++)
      assert.deepEqual(bytesOf(await file.read(index * 500, 500)), bytesOf(pattern(500, index)))
  }),
]

/** A case that begins with a file of 1000 bytes. */
function withFile(name: string, body: (file: File, setup: FileSystemSetup) => Promise<void>): FileSystemCase {
  return {
    name,
    run: async (setup) => {
      const file = await makeFile(setup, 'file', pattern(1_000))
      await body(file, setup)
      await file.close()
    },
  }
}

/** For comparisons: implementations may return any kind of `Uint8Array`. */
function bytesOf(bytes: Iterable<number>): string {
  return Buffer.from([...bytes]).toString('hex')
}
