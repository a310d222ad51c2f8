import { mkdirSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { type Environment, findLocalDirectory, type GivenSettings, placementOf, readSettings } from '../src/internal.ts'

const newPath = temporaryFiles()

beforeEach(() => {
  vi.stubEnv('XDG_DATA_HOME', newPath())
  return () => void vi.unstubAllEnvs()
})

function place(env: Environment, options: GivenSettings = {}): ReturnType<typeof placementOf> {
  return placementOf(readSettings(options, env), { env })
}

async function allowDevelopment(): Promise<string> {
  const directory = await findLocalDirectory()
  mkdirSync(directory, { recursive: true })
  return directory
}

describe('a process without members', { tags: 'linux' }, () => {
  it.each([{}, { NODE_ENV: 'development' }, { NODE_ENV: 'test' }, { NODE_ENV: 'staging', VITEST: 'true' }])(
    'is told both ways forward with %j',
    (env) => expect(place(env)).rejects.toThrow(/`npx copycat dev`.*In production, set COPYCAT_MEMBERS.*`copycat init`/),
  )

  it('is not allowed a development cluster by the option dataDir', async () => {
    await expect(place({}, { dataDir: 'data' })).rejects.toThrow('this project has no development cluster')
  })

  it('names the folder that a project without the command can create', async () => {
    await expect(place({})).rejects.toThrow(`create the folder ${await findLocalDirectory()}`)
  })

  it('runs the development cluster once its directory exists, outside of the project', async () => {
    const dataDir = await allowDevelopment()

    expect(await place({ KUBERNETES_SERVICE_HOST: '10.0.0.1', COPYCAT_MEMBERS: '' })).toEqual({ kind: 'local', dataDir })
    expect(await place({}, { dataDir: 'data' })).toEqual({ kind: 'local', dataDir: resolve('data') })
    expect(relative(process.env['XDG_DATA_HOME']!, dataDir)).toMatch(/^copycat\/[^/]+-\w{16}$/)
  })

  it('never runs it in production', async () => {
    await allowDevelopment()

    await expect(place({ NODE_ENV: 'production' })).rejects.toThrow('because NODE_ENV is production')
  })
})
