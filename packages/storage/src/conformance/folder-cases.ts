import assert from 'node:assert/strict'
import { readContent, type FileSystemCase, makeFile, pattern } from './file-system-setup.ts'

/** Cases about names, folders and locks. */
export const folderCases: readonly FileSystemCase[] = [
  {
    name: 'open refuses a missing file, and makes an empty one when it is asked to create it',
    run: async ({ fileSystem, directory }) => {
      await assert.rejects(fileSystem.open(`${directory}/file`))
      assert.deepEqual(await fileSystem.list(directory), [])

      const file = await fileSystem.open(`${directory}/file`, { create: true })
      assert.equal(await file.size(), 0)
      await file.close()
    },
  },
  {
    name: 'open empties an existing file only when it is asked to create it',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      await (await makeFile(setup, 'file', pattern(100))).close()
      assert.equal((await readContent(fileSystem, `${directory}/file`)).length, 100)

      const recreated = await fileSystem.open(`${directory}/file`, { create: true })
      await recreated.close()
      assert.equal((await readContent(fileSystem, `${directory}/file`)).length, 0)
    },
  },
  {
    name: 'list names the files of one folder, and nothing for a missing folder',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      await fileSystem.makeDirectory(`${directory}/a/b`)
      await fileSystem.makeDirectory(`${directory}/a/b`)
      for (const name of ['one', 'a/two', 'a/b/three', 'a/b/four']) await (await makeFile(setup, name, pattern(1))).close()

      assert.deepEqual([...(await fileSystem.list(`${directory}/a/b`))].sort(), ['four', 'three'])
      assert.deepEqual(await fileSystem.list(`${directory}/missing`), [])
    },
  },
  {
    name: 'rename replaces another file, and an open file goes on under its new name',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      await (await makeFile(setup, 'old', pattern(10, 1))).close()
      const file = await makeFile(setup, 'new', pattern(10, 2))

      await fileSystem.rename(`${directory}/new`, `${directory}/old`)
      file.write(pattern(10, 3), 10)
      await file.sync()
      await file.close()

      assert.deepEqual(await fileSystem.list(directory), ['old'])
      const expected = [...pattern(10, 2), ...pattern(10, 3)]
      assert.deepEqual([...(await readContent(fileSystem, `${directory}/old`))], expected)

      await assert.rejects(fileSystem.rename(`${directory}/new`, `${directory}/old`))
      assert.deepEqual([...(await readContent(fileSystem, `${directory}/old`))], expected)
    },
  },
  {
    name: 'unlink removes a file, which can still be read where it is open, and ignores a missing one',
    run: async (setup) => {
      const { fileSystem, directory } = setup
      const file = await makeFile(setup, 'file', pattern(1_000))
      await fileSystem.unlink(`${directory}/file`)
      await fileSystem.unlink(`${directory}/file`)

      assert.deepEqual(await fileSystem.list(directory), [])
      assert.deepEqual([...(await file.read(0, 1_000))], [...pattern(1_000)])
      await file.close()
    },
  },
  {
    name: 'the free space is a number that is not negative',
    run: async ({ fileSystem, directory }) => {
      const free = await fileSystem.freeBytes(directory)
      assert.ok(free >= 0, `${free}`)
    },
  },
  {
    name: 'a lock has one owner, and is free again when that releases it',
    run: async ({ fileSystem, directory }) => {
      const path = `${directory}/lock`
      const lock = await fileSystem.lock(path)
      await assert.rejects(fileSystem.lock(path), { code: 'COPYCAT_STORAGE_LOCKED' })

      const other = await fileSystem.lock(`${directory}/other`)
      await other.release()

      await lock.release()
      const again = await fileSystem.lock(path)
      await again.release()
    },
  },
  {
    name: 'only one of many callers gets a lock',
    run: async ({ fileSystem, directory }) => {
      const results = await Promise.allSettled(Array.from({ length: 10 }, () => fileSystem.lock(`${directory}/lock`)))
      const locks = results.filter((result) => result.status === 'fulfilled')
      assert.equal(locks.length, 1)
      await locks[0]!.value.release()
    },
  },
]
