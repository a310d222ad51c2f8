import { mkdirSync, realpathSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { localDirectoryOf } from '../src/environment/data-folder.ts'
import { type Placement, placementOf } from '../src/environment/placement.ts'
import { type Environment, type GivenSettings, readSettings } from '../src/environment/settings.ts'

const newPath = temporaryFiles()

let directory: string

beforeEach(() => {
  // Somebody may have run `copycat dev` in this clone.
  const project = newPath()
  mkdirSync(project)
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(project)
  vi.stubEnv('XDG_DATA_HOME', newPath())
  vi.stubEnv('HOME', newPath())
  directory = localDirectoryOf(realpathSync(project))!

  return () => {
    cwd.mockRestore()
    vi.unstubAllEnvs()
  }
})

function place(env: Environment, options: GivenSettings = {}): Placement {
  return placementOf(readSettings(options, env), { env })
}

function allowDevelopment(): string {
  mkdirSync(directory, { recursive: true })
  return directory
}

describe('a process without members', { tags: 'linux' }, () => {
  it.each([{}, { NODE_ENV: 'development' }, { NODE_ENV: 'test' }, { NODE_ENV: 'staging', VITEST: 'true' }])(
    'is told both ways forward with %j',
    (env) => expect(() => place(env)).toThrow(/`npx copycat dev`.*In production, set COPYCAT_MEMBERS.*`copycat init`/),
  )

  it('is not allowed a development cluster by the option dataDir', () => {
    expect(() => place({}, { dataDir: 'data' })).toThrow('this project has no development cluster')
  })

  it('names the folder that a project without the command can create', () => {
    expect(() => place({})).toThrow(`create the folder ${directory}`)
  })

  it('runs the development cluster once its directory exists, outside of the project', () => {
    const dataDir = allowDevelopment()

    expect(place({ COPYCAT_MEMBERS: '' })).toEqual({ kind: 'local', dataDir })
    expect(place({}, { dataDir: 'data' })).toEqual({ kind: 'local', dataDir: resolve('data') })
    expect(relative(process.env['XDG_DATA_HOME']!, dataDir)).toMatch(/^copycat\/[^/]+-\w{16}$/)
  })

  it.each([
    [{ KUBERNETES_SERVICE_HOST: '10.0.0.1' }, 'KUBERNETES_SERVICE_HOST is set'],
    [{ DYNO: 'web.1', NODE_ENV: 'staging' }, 'DYNO is set'],
    [{ TURBO_HASH: '1', npm_lifecycle_event: 'start' }, 'Turborepo runs'],
  ])('does not run one that came with its image, with %j', (env, sign) => {
    allowDevelopment()

    expect(() => place(env)).toThrow(`because ${sign}`)
    expect(() => place(env, { dataDir: 'data' })).toThrow('set NODE_ENV=development')
  })

  it.each([
    { KUBERNETES_SERVICE_HOST: '10.0.0.1', NODE_ENV: 'development' },
    { KUBERNETES_SERVICE_HOST: '10.0.0.1', NODE_ENV: 'test' },
    { KUBERNETES_SERVICE_HOST: '' },
    { npm_lifecycle_event: 'start' },
    { TURBO_HASH: '1', npm_lifecycle_event: 'dev' },
  ])('runs it with %j', (env) => {
    const dataDir = allowDevelopment()

    expect(place(env)).toEqual({ kind: 'local', dataDir })
  })

  it('never runs it in production', () => {
    allowDevelopment()

    expect(() => place({ NODE_ENV: 'production' })).toThrow('because NODE_ENV is production')
  })
})
