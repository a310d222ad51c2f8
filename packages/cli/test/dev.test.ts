// @module-tag linux
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import promises from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { DistributedMap, openCopycat } from '@copycat/all'
import { localDirectoryOf } from '@copycat/open/internal'
import { silentLogger } from '@copycat/utils'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

const newPath = temporaryFiles()

beforeEach(() => {
  vi.stubEnv('XDG_DATA_HOME', newPath())
  return () => void vi.unstubAllEnvs()
})

async function newProject() {
  const path = newPath()
  mkdirSync(path)
  const folder = realpathSync(path)

  const dev = async (args: string[] = [], terminal = new FakeTerminal()) => {
    const code = await runCli(['dev', folder, ...args], terminal)
    return { code, said: (terminal.output + terminal.errors).replace(/\s+/g, ' ') }
  }
  return { folder, former: join(folder, '.copycat'), dataDir: await localDirectoryOf(folder), dev }
}

const open = (dataDir: string) => openCopycat({ dataDir, logger: silentLogger, handleSignals: false })

/** Stores a color, and returns the one before it. */
async function swapColor(dataDir: string, color: string): Promise<unknown> {
  await using copycat = await open(dataDir)
  const map = await copycat.create('/settings', DistributedMap)
  const before = await map.get('color')
  await map.set('color', color)
  return before
}

function putOnOtherFileSystem(directory: string): void {
  const { rename } = promises
  const stub = vi.spyOn(promises, 'rename').mockImplementation(async (from, to) => {
    if (from === directory) throw Object.assign(new Error('EXDEV'), { code: 'EXDEV' })
    return rename(from, to)
  })
  syncBuiltinESMExports()

  onTestFinished(() => {
    stub.mockRestore()
    syncBuiltinESMExports()
  })
}

it('creates a cluster outside of the project, says where, and keeps it the next time', async () => {
  const { folder, dataDir, dev } = await newProject()

  expect(await dev()).toEqual({ code: ExitCode.done, said: expect.stringContaining(`Its data is in ${dataDir}`) })
  const secret = readFileSync(join(dataDir, 'local.json'), 'utf8')

  expect((await dev()).said).toContain('already has a development cluster')
  expect(readFileSync(join(dataDir, 'local.json'), 'utf8')).toBe(secret)
  expect(readdirSync(folder)).toEqual([])
})

it('is refused in production', async () => {
  const { dataDir, dev } = await newProject()

  const { code } = await dev([], new FakeTerminal({ NODE_ENV: 'production' }))

  expect({ code, exists: existsSync(dataDir) }).toEqual({ code: ExitCode.failed, exists: false })
})

it('moves a .copycat folder with its data, but not while it is in use', async () => {
  const { former, dataDir, dev } = await newProject()
  await swapColor(former, 'blue')

  const running = await open(former)
  expect(await dev()).toEqual({ code: ExitCode.failed, said: expect.stringContaining('Stop it first') })
  await running.close()

  expect((await dev()).said).toContain('Moved')
  expect(existsSync(former)).toBe(false)
  expect(await swapColor(dataDir, 'red')).toBe('blue')
})

it('asks before it moves the data to another file system', async () => {
  const { former, dataDir, dev } = await newProject()
  await swapColor(former, 'blue')
  putOnOtherFileSystem(former)

  expect(await dev()).toEqual({ code: ExitCode.failed, said: expect.stringContaining('another file system') })
  expect(existsSync(dataDir)).toBe(false)

  await dev([], new FakeTerminal({}, 'yes'))
  expect(existsSync(former)).toBe(false)
  expect(await swapColor(dataDir, 'red')).toBe('blue')
})

it('leaves a .copycat folder alone if it holds something else, or if the project has a cluster', async () => {
  const { former, dev } = await newProject()
  mkdirSync(former)
  writeFileSync(join(former, 'notes'), '')
  await dev()
  await swapColor(former, 'blue')

  expect((await dev()).said).toContain('is not in use')
  expect(readdirSync(former)).toEqual(expect.arrayContaining(['notes', 'identity']))
})

it('deletes the data with --reset, but not while it is in use', async () => {
  const { dataDir, dev } = await newProject()
  await dev()
  await swapColor(dataDir, 'blue')

  const running = await open(dataDir)
  expect((await dev(['--reset'])).code).toBe(ExitCode.failed)
  await running.close()

  await dev(['--reset'])
  expect(await swapColor(dataDir, 'red')).toBeUndefined()
})
