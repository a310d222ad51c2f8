import { mkdtempSync } from 'node:fs'
import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import type { Connection } from '../rows.ts'
import { ask, ProgramSystem } from './program-system.ts'
import { versionOf } from './programs.ts'

/** How Redis is run. */
export interface RedisSetup {
  readonly title: string
  readonly size: 1 | 3
  /** What differs from the defaults of Redis, which write a snapshot now and then, and lose later writes in a crash. */
  readonly persistence: Readonly<Record<string, string>>
}

/** Each write is on the disk before it is answered. */
const synced = { appendonly: 'yes', appendfsync: 'always', save: '' }

export const syncedRedis: RedisSetup = { title: 'one server with fsync', size: 1, persistence: synced }

export const replicatedRedis: RedisSetup = { title: 'three servers with fsync', size: 3, persistence: synced }

export const defaultRedis: RedisSetup = { title: 'one server with default settings', size: 1, persistence: {} }

/** Starts Redis alone, or with two replicas. */
export async function startRedis(
  program: string,
  directory: string,
  { title, size, persistence }: RedisSetup,
): Promise<ProgramSystem> {
  const ports = await freePorts(size)
  const servers = ports.map((port, at) => {
    const dir = mkdtempSync(path.join(directory, 'redis-'))
    const settings = { bind: '127.0.0.1', port, dir, ...persistence }
    const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)])
    return { port, args: at === 0 ? args : [...args, '--replicaof', '127.0.0.1', String(ports[0])] }
  })

  const name = `Redis ${versionOf(program, ['--version'])}, ${title}`
  return ProgramSystem.start({ name, kind: size === 1 ? 'redis' : 'redis-replicas', program, servers, roleAt })
}

async function roleAt(port: number): Promise<Connection | undefined> {
  const answer = await ask(port, 'INFO replication\r\nQUIT\r\n')
  if (answer.includes('role:master')) return 'leader'
  return answer.includes('master_link_status:up') ? 'follower' : undefined
}
