import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { crc32 } from 'node:zlib'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { afterAll, beforeAll } from 'vitest'
import { install, Program } from './processes.ts'

type Env = Readonly<Record<string, string>>

/** A folder with the files of `programs`, in which `@copycat/all` is installed. */
export class Project {
  readonly folder: string
  /** The variables that lead to this project's own home folder. */
  readonly home: Env
  private developmentDirectory: string | undefined

  constructor(root: string) {
    this.folder = mkdtempSync(join(root, 'project-'))
    cpSync(join(import.meta.dirname, 'programs'), this.folder, { recursive: true })
    this.home = homeIn(this.folder)
  }

  /** The directory of the project's development cluster, which is created on first use. */
  get dataDir(): string {
    this.developmentDirectory ??= allowDevelopment(this.folder, 'remote.mjs')
    return this.developmentDirectory
  }

  run(file: string, env: Env = {}): Program {
    if (env['NODE_ENV'] === undefined) void this.dataDir
    return new Program(this.folder, file, { ...this.home, ...env })
  }

  /** Starts `remote.mjs`. Listed members need no `copycat init`. Sessions last long, because the machine may be busy. */
  start(env: Env = {}, options: object = {}): Program {
    const bootstrap = env['COPYCAT_ID'] === undefined ? undefined : 'all'
    return this.run('remote.mjs', { ...env, OPTIONS: JSON.stringify({ sessionTimeout: 30_000, bootstrap, ...options }) })
  }

  /** Starts `remote.mjs`, and waits until it has opened Copycat. */
  async open(env: Env = {}, options: object = {}): Promise<Program> {
    const program = this.start(env, options)
    await program.prints(/^ready$/m)
    return program
  }

  /** Makes the lock in `dataDir` say that its owner runs in another network. The owner is paused, so that it does not notice. */
  moveToOtherContainer(owner: Program, dataDir: string): void {
    owner.child.kill('SIGSTOP')

    const lock = resolve(this.folder, dataDir, 'lock')
    const withoutChecksum = readFileSync(lock, 'utf8').slice(0, -' 00000000'.length)
    const record = JSON.stringify({ ...(JSON.parse(withoutChecksum) as object), networkNamespace: 'other' })
    writeFileSync(lock, `${record} ${crc32(record).toString(16).padStart(8, '0')}`)
  }

  loseDisk(id: number): void {
    rmSync(join(this.folder, `data-${id}`), { recursive: true })
  }
}

export function homeIn(folder: string): Env {
  return { HOME: join(folder, 'home'), LOCALAPPDATA: join(folder, 'home') }
}

/** Follows the advice of the program's error for a project that lacks the command `copycat`. @returns the new directory. */
export function allowDevelopment(cwd: string, program: string): string {
  const { stderr } = spawnSync(process.execPath, [program], { cwd, env: homeIn(cwd), encoding: 'utf8', timeout: 60_000 })
  const directory = /^\w*Error: .*create the folder (.+), or move/m.exec(stderr)![1]!
  mkdirSync(directory, { recursive: true })
  return directory
}

/** Installs the package once for the tests of a file. @returns a function that makes a new project. */
export function useProjects(): () => Project {
  let root: string
  beforeAll(async () => void (root = await install()), 120_000)
  afterAll(() => removeFolder(root))
  return () => new Project(root)
}

/** The variables of a deployed process. @param id undefined: it is a client. */
export function deployed(ports: readonly number[], id?: number): Env {
  return {
    NODE_ENV: 'production',
    COPYCAT_MEMBERS: ports.map((port) => `127.0.0.1:${port}`).join(),
    COPYCAT_SECRET: 'the secret of all these processes',
    ...(id !== undefined && { COPYCAT_ID: String(id), COPYCAT_DATA_DIR: `data-${id}` }),
  }
}
