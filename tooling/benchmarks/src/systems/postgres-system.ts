import { execFileSync } from 'node:child_process'
import { chown, mkdtemp, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import type { Connection } from '../rows.ts'
import { ProgramSystem } from './program-system.ts'
import { succeeds, versionOf } from './programs.ts'
import type { System } from './system.ts'

/** The default of 128 MB is meant for small machines. Syncs are on by default, and stay on. */
export const postgresSettings: readonly string[] = ['shared_buffers=1GB']

/** Postgres refuses to run as root. */
const nobody = { uid: 65_534, gid: 65_534 }

/** Starts one Postgres server for DBOS. It has a temporary directory of its own, because it may run as another user. */
export async function startPostgres(program: string): Promise<System> {
  const programs = path.dirname(await realpath(program))
  const user = process.getuid?.() === 0 ? nobody : undefined
  const directory = await mkdtemp(path.join(tmpdir(), 'copycat-postgres-'))
  const cleanUp = (): Promise<void> => rm(directory, { recursive: true, force: true })

  try {
    if (user !== undefined) await chown(directory, user.uid, user.gid)
    const initArgs = ['--pgdata', directory, '--username', 'postgres', '--auth', 'trust', '--encoding', 'UTF8', '--no-locale']
    execFileSync(path.join(programs, 'initdb'), initArgs, { ...user, cwd: directory, stdio: 'pipe' })

    const [port] = await freePorts(1)
    const settings = [`port=${port}`, 'listen_addresses=127.0.0.1', 'unix_socket_directories=', ...postgresSettings]
    const readyArgs = ['--host', '127.0.0.1', '--port', String(port), '--username', 'postgres']
    const roleAt = async (): Promise<Connection | undefined> =>
      (await succeeds(path.join(programs, 'pg_isready'), readyArgs)) ? 'leader' : undefined

    return await ProgramSystem.start({
      name: `DBOS on Postgres ${versionOf(program, ['--version'])}`,
      kind: 'dbos',
      program: path.join(programs, 'postgres'),
      servers: [{ port: port!, args: ['-D', directory, ...settings.flatMap((setting) => ['-c', setting])] }],
      spawnOptions: { ...user, cwd: directory },
      // It ends its own processes at once, and releases their shared memory.
      stopSignal: 'SIGQUIT',
      roleAt,
      cleanUp,
    })
  } catch (error) {
    await cleanUp()
    throw error
  }
}
