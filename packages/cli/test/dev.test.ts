// @module-tag heavy
// @module-tag linux
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import promises from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { DistributedMap, openCopycat } from '@copycat/all'
import { findLocalDirectory, localDirectoryOf } from '@copycat/open/internal'
import { silentLogger } from '@copycat/utils'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

const newPath = temporaryFiles()

beforeEach(() => {
  vi.stubEnv('XDG_DATA_HOME', newPath())
  return () => void vi.unstubAllEnvs()
})

function newProject(path = newPath()) {
  mkdirSync(path, { recursive: true })
  const folder = realpathSync(path)

  const dev = async (args: string[] = [], terminal = new FakeTerminal()) => {
    const code = await runCli(['dev', folder, ...args], terminal)
    return { code, said: (terminal.output + terminal.errors).replace(/\s+/g, ' ') }
  }
  return { folder, former: join(folder, '.copycat'), dataDir: localDirectoryOf(folder)!, dev }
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
  const { folder, dataDir, dev } = newProject()

  expect(await dev()).toEqual({ code: ExitCode.done, said: expect.stringContaining(`Its data is in ${dataDir}`) })
  const secret = readFileSync(join(dataDir, 'local.json'), 'utf8')

  expect((await dev()).said).toContain('already has a development cluster')
  expect(readFileSync(join(dataDir, 'local.json'), 'utf8')).toBe(secret)
  expect(readdirSync(folder)).toEqual(['.copycat-dev'])
  expect(readFileSync(join(folder, '.copycat-dev/.gitignore'), 'utf8')).toBe('*\n')
})

it('is refused in production', async () => {
  const { dataDir, dev } = newProject()

  const { code } = await dev([], new FakeTerminal({ NODE_ENV: 'production' }))

  expect({ code, exists: existsSync(dataDir) }).toEqual({ code: ExitCode.failed, exists: false })
})

it('moves a .copycat folder with its data, but not while it is in use', async () => {
  const { former, dataDir, dev } = newProject()
  await swapColor(former, 'blue')

  const running = await open(former)
  expect(await dev()).toEqual({ code: ExitCode.failed, said: expect.stringContaining('Stop it first') })
  await running.close()

  expect((await dev()).said).toContain('Moved')
  expect(existsSync(former)).toBe(false)
  expect(await swapColor(dataDir, 'red')).toBe('blue')
})

it('asks before it moves the data to another file system', async () => {
  const { former, dataDir, dev } = newProject()
  await swapColor(former, 'blue')
  putOnOtherFileSystem(former)

  expect(await dev()).toEqual({ code: ExitCode.failed, said: expect.stringContaining('another file system') })
  expect(existsSync(dataDir)).toBe(false)

  await dev([], new FakeTerminal({}, 'yes'))
  expect(existsSync(former)).toBe(false)
  expect(await swapColor(dataDir, 'red')).toBe('blue')
})

it('leaves a .copycat folder alone if it holds something else, or if the project has a cluster', async () => {
  const { former, dev } = newProject()
  mkdirSync(former)
  writeFileSync(join(former, 'notes'), '')
  await dev()
  await swapColor(former, 'blue')

  expect((await dev()).said).toContain('is not in use')
  expect(readdirSync(former)).toEqual(expect.arrayContaining(['notes', 'identity']))
})

it('deletes the data with --reset, but not while it is in use', async () => {
  const { dataDir, dev } = newProject()
  await dev()
  await swapColor(dataDir, 'blue')

  const running = await open(dataDir)
  expect((await dev(['--reset'])).code).toBe(ExitCode.failed)
  await running.close()

  await dev(['--reset'])
  expect(await swapColor(dataDir, 'red')).toBeUndefined()
})

describe('a cluster and its project', () => {
  /** A git repository whose cluster has the color blue. */
  async function usedProject(path?: string) {
    const project = newProject(path)
    if (path === undefined) mkdirSync(join(project.folder, '.git'))
    await project.dev()
    await swapColor(project.dataDir, 'blue')
    return project
  }

  /** The color that an application in this folder finds, or why it is refused. */
  async function colorIn(folder: string): Promise<unknown> {
    const found = findLocalDirectory(folder)
    return found.directory === undefined ? `${found.reason}: ${found.advice}` : swapColor(found.directory, 'blue')
  }

  it.each([
    [[], undefined],
    [['--keep'], 'blue'],
    [['--keep', '--reset'], undefined],
  ])('a new clone at the same path is refused, and after `dev` with %j has the color %s', async (args, color) => {
    const { folder, dev } = await usedProject()
    rmSync(folder, { recursive: true })
    mkdirSync(join(folder, '.git'), { recursive: true })
    expect(await colorIn(folder)).toMatch(/made for an earlier project.*--keep/)

    expect((await dev(args)).code).toBe(ExitCode.done)
    expect(await colorIn(folder)).toBe(color)
  })

  it('a moved project gets its data back, even after a reset by the next project at its old path', async () => {
    const { folder, dev } = await usedProject()
    renameSync(folder, `${folder}-old`)
    expect(await colorIn(`${folder}-old`)).toContain('was moved or copied')

    mkdirSync(folder)
    await dev(['--reset'])
    expect(await colorIn(folder)).toBeUndefined()

    expect((await newProject(`${folder}-old`).dev()).said).toContain('before it was moved')
    expect(await colorIn(`${folder}-old`)).toBe('blue')
  })

  it('each copy starts empty, and leaves the original its data', async () => {
    const { folder } = await usedProject()
    const copy = newPath()

    for (let round = 0; round < 2; round++) {
      rmSync(copy, { recursive: true, force: true })
      cpSync(folder, copy, { recursive: true })
      await newProject(copy).dev()
      expect(await colorIn(copy)).toBeUndefined()
    }

    expect(await colorIn(folder)).toBe('blue')
  })

  it("a renamed package neither joins nor resets its workspace's cluster", async () => {
    const { folder } = await usedProject()
    writeFileSync(join(folder, 'pnpm-workspace.yaml'), '')
    await usedProject(join(folder, 'blog'))
    const renamed = join(folder, 'news')
    renameSync(join(folder, 'blog'), renamed)
    expect(await colorIn(renamed)).toContain('was moved or copied')

    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(renamed)
    onTestFinished(() => cwd.mockRestore())
    await runCli(['dev', '--reset'], new FakeTerminal())

    expect([await colorIn(renamed), await colorIn(folder)]).toEqual([undefined, 'blue'])
  })

  it('a package that git has renamed without its id is refused until the id follows', async () => {
    const { folder } = await usedProject()
    const blog = join(folder, 'blog')
    const news = join(folder, 'news')
    writeFileSync(join(folder, 'pnpm-workspace.yaml'), '')
    mkdirSync(blog)
    writeFileSync(join(blog, 'package.json'), '{}')
    await usedProject(blog)
    mkdirSync(news)
    renameSync(join(blog, 'package.json'), join(news, 'package.json'))
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(news)
    onTestFinished(() => cwd.mockRestore())

    expect(await colorIn(news)).toContain('may have been renamed')
    await runCli(['dev', '--reset'], new FakeTerminal())
    expect(await colorIn(folder)).toBe('blue')

    renameSync(join(blog, '.copycat-dev'), join(news, '.copycat-dev'))
    await runCli(['dev'], new FakeTerminal())
    expect(await colorIn(news)).toBe('blue')
  })

  it('`git clean` changes nothing', async ({ skip }) => {
    const { folder, dev } = await usedProject()
    skip(statSync(folder).birthtimeMs === 0, 'this file system has no creation times')

    rmSync(join(folder, '.copycat-dev'), { recursive: true })
    expect(await colorIn(folder)).toBe('blue')

    await dev()
    expect(await colorIn(folder)).toBe('blue')
  })

  it('a copy leaves the original its data after `git clean` there', async ({ skip }) => {
    const { folder } = await usedProject()
    skip(statSync(folder).birthtimeMs === 0, 'this file system has no creation times')
    const copy = newPath()
    cpSync(folder, copy, { recursive: true })
    rmSync(join(folder, '.copycat-dev'), { recursive: true })

    await newProject(copy).dev(['--reset'])

    expect([await colorIn(copy), await colorIn(folder)]).toEqual([undefined, 'blue'])
  })

  it('a cluster without an id is used as it is, and keeps its data when it gets one', async () => {
    const { folder, dataDir, dev } = newProject()
    await swapColor(dataDir, 'blue')
    expect(await colorIn(folder)).toBe('blue')

    await dev()
    expect(await colorIn(folder)).toBe('blue')
  })

  it('another XDG_DATA_HOME is named as the cause, and can have a second cluster', async () => {
    const { folder, dev } = await usedProject()
    rmSync(join(folder, '.git'), { recursive: true })
    const first = process.env['XDG_DATA_HOME']

    vi.stubEnv('XDG_DATA_HOME', newPath())
    expect(await colorIn(folder)).toMatch(/^(?!.*copycat dev).*the same XDG_DATA_HOME/)
    await dev()
    expect(await colorIn(folder)).toBeUndefined()

    vi.stubEnv('XDG_DATA_HOME', first)
    expect(await colorIn(folder)).toBe('blue')
  })

  it('several commands at once agree on the id', async () => {
    const { folder, dataDir, dev } = newProject()

    const results = await Promise.all([dev(), dev(), dev()])

    expect(results.filter(({ code, said }) => code !== ExitCode.done || said.includes('earlier'))).toEqual([])
    expect(findLocalDirectory(folder)).toEqual({ directory: dataDir })
  })

  it('a project that cannot be written to still gets a cluster', async () => {
    const { folder, dataDir, dev } = newProject()
    writeFileSync(join(folder, '.copycat-dev'), '')

    expect(await dev()).toEqual({ code: ExitCode.done, said: expect.stringContaining('Cannot write an id') })
    expect(findLocalDirectory(folder)).toEqual({ directory: dataDir })
  })
})
