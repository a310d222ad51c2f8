import assert from 'node:assert/strict'
import { isOutOfSpace } from '../errors.ts'
import { readContent, type FileSystemCase, makeFile, pattern } from './file-system-setup.ts'

/** Cases about power cuts and full disks. */
export const diskCases: readonly FileSystemCase[] = [
  {
    name: 'synced bytes survive a power cut, whatever is written after them',
    needs: 'powerCut',
    run: async (setup) => {
      const file = await makeFile(setup, 'file', pattern(5_000))
      file.write(pattern(5_000, 2), 5_000)

      const restarted = await setup.powerCut!()
      const content = await readContent(restarted, `${setup.directory}/file`)
      assert.deepEqual([...content.subarray(0, 5_000)], [...pattern(5_000)])
    },
  },
  {
    name: 'a sync covers every write and change of size before it',
    needs: 'powerCut',
    run: async (setup) => {
      const file = await makeFile(setup, 'file', pattern(10))
      await file.allocate(9_000)
      file.write(pattern(100, 2), 8_000)
      file.write(pattern(100, 3), 8_050)
      await file.truncate(8_120)
      await file.sync()

      const restarted = await setup.powerCut!()
      const content = await readContent(restarted, `${setup.directory}/file`)
      const expected = [...pattern(10), ...new Uint8Array(7_990), ...pattern(50, 2), ...pattern(70, 3)]
      assert.deepEqual([...content], expected)
    },
  },
  {
    name: 'new, renamed and removed files survive a power cut when their folder was synced',
    needs: 'powerCut',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      for (const name of ['removed', 'replaced', 'from']) {
        const file = await makeFile(setup, name, pattern(10, name.length))
        await file.close()
      }

      await fileSystem.unlink(`${directory}/removed`)
      await fileSystem.rename(`${directory}/from`, `${directory}/replaced`)
      await fileSystem.syncDirectory(directory)

      const restarted = await setup.powerCut!()
      assert.deepEqual(await restarted.list(directory), ['replaced'])

      const content = await readContent(restarted, `${directory}/replaced`)
      assert.deepEqual([...content], [...pattern(10, 4)])
    },
  },
  {
    name: 'after a power cut, a rename has happened or not: the name always has a whole file',
    needs: 'powerCut',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      const file = await makeFile(setup, 'file', pattern(10, 1))
      await file.close()
      const next = await makeFile(setup, 'next', pattern(10, 2))
      await next.close()
      await fileSystem.rename(`${directory}/next`, `${directory}/file`)

      const restarted = await setup.powerCut!()
      const content = await readContent(restarted, `${directory}/file`)
      const found = [...content].join()
      assert.ok([1, 2].some((seed) => found === [...pattern(10, seed)].join()))
    },
  },
  {
    name: 'a power cut ends all locks',
    needs: 'powerCut',
    run: async (setup) => {
      const path = `${setup.directory}/lock`
      await setup.fileSystem.lock(path)

      const restarted = await setup.powerCut!()
      const lock = await restarted.lock(path)
      await lock.release()
    },
  },
  {
    name: 'a full disk refuses what needs space with ENOSPC, and damages nothing',
    needs: 'fullDisk',
    run: async (setup) => {
      const file = await makeFile(setup, 'file', pattern(100_000))
      const other = await makeFile(setup, 'other', pattern(100_000))
      await other.close()
      await setup.limit!(0)

      assert.throws(() => file.write(pattern(50_000, 2), 100_000), isOutOfSpace)
      await assert.rejects(file.allocate(1_000_000), isOutOfSpace)
      assert.ok((await setup.fileSystem.freeBytes(setup.directory)) < 100_000)
      assert.deepEqual([...(await file.read(0, 100_000))], [...pattern(100_000)])

      // Removing another file frees space.
      await setup.fileSystem.unlink(`${setup.directory}/other`)
      await setup.fileSystem.syncDirectory(setup.directory)
      await file.allocate(150_000)
      await file.close()
    },
  },
  {
    name: 'a full disk takes writes to bytes that the file has already',
    needs: 'fullDisk',
    run: async (setup) => {
      const file = await makeFile(setup, 'file', new Uint8Array(0))
      await file.allocate(100_000)
      await file.sync()
      await setup.limit!(0)

      file.write(pattern(100_000), 0)
      await file.sync()

      assert.deepEqual([...(await file.read(0, 100_000))], [...pattern(100_000)])
      await file.close()
    },
  },
]
