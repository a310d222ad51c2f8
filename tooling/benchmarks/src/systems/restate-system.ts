import { writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import type { Connection } from '../rows.ts'
import { ProgramSystem } from './program-system.ts'
import { versionOf } from './programs.ts'
import type { System } from './system.ts'

/** On a small machine, the default of 24 partitions costs much of its throughput. Its log is synced by default, and stays so. */
export const restateSettings: readonly string[] = [`default-num-partitions = ${availableParallelism()}`]

/** Starts one Restate server, which reports nothing to its makers. */
export async function startRestate(program: string, directory: string): Promise<System> {
  const [nodePort, adminPort, port] = await freePorts(3)
  const listener = (at: number | undefined): string[] => [
    `bind-address = "127.0.0.1:${at}"`,
    `advertised-address = "http://127.0.0.1:${at}"`,
  ]
  const lines = [
    'disable-telemetry = true',
    `base-dir = ${JSON.stringify(path.join(directory, 'restate'))}`,
    'listen-mode = "tcp"',
    'log-filter = "error"',
    ...restateSettings,
    ...listener(nodePort),
    '[admin]',
    ...listener(adminPort),
    '[ingress]',
    ...listener(port),
  ]

  const configuration = path.join(directory, 'restate.toml')
  writeFileSync(configuration, lines.join('\n'))

  const roleAt = async (): Promise<Connection | undefined> => {
    const urls = [`http://127.0.0.1:${adminPort}/health`, `http://127.0.0.1:${port}/restate/health`]
    const responses = await Promise.all(urls.map((url) => fetch(url, { signal: AbortSignal.timeout(1_000) })))
    return responses.every(({ ok }) => ok) ? 'leader' : undefined
  }

  return ProgramSystem.start({
    name: `Restate ${versionOf(program, ['--version'])}, one server`,
    kind: 'restate',
    program,
    servers: [{ port: port!, adminPort: adminPort!, args: ['--config-file', configuration] }],
    // The command from npm is a script, which can pass this signal on to the server.
    stopSignal: 'SIGTERM',
    roleAt,
  })
}
