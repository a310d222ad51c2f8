import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import type { Connection } from '../rows.ts'
import { ProgramSystem } from './program-system.ts'
import { versionOf } from './programs.ts'
import type { System } from './system.ts'

/** etcd keeps every old value, so large writes would soon exhaust its default quota of 2 GiB. */
export const largeQuota: string = `--quota-backend-bytes=${16 * 2 ** 30}`

/** Starts three etcd servers with default options, which its tuning guide recommends for a local network. */
export async function startEtcd(program: string, directory: string, extraArgs: readonly string[] = []): Promise<System> {
  const ports = await freePorts(6)
  const members = ['a', 'b', 'c'].map((name, at) => ({ name, peers: urlOf(ports[2 * at]!), port: ports[2 * at + 1]! }))
  const servers = members.map(({ name, peers, port }) => {
    const settings = {
      name,
      'data-dir': path.join(directory, `etcd-${name}`),
      'initial-cluster': members.map((member) => `${member.name}=${member.peers}`).join(','),
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'listen-client-urls': urlOf(port),
      'advertise-client-urls': urlOf(port),
      'log-level': 'error',
    }
    const args = Object.entries(settings).flatMap(([option, value]) => [`--${option}`, value])
    return { port, args: [...args, ...extraArgs] }
  })
  return ProgramSystem.start({ name: `etcd ${versionOf(program, ['--version'])}`, kind: 'etcd', program, servers, roleAt })
}

function urlOf(port: number): string {
  return `http://127.0.0.1:${port}`
}

async function roleAt(port: number): Promise<Connection | undefined> {
  const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(1_000) }
  const response = await fetch(`${urlOf(port)}/v3/maintenance/status`, request)
  const { leader, header } = (await response.json()) as {
    readonly leader?: string
    readonly header: { readonly member_id: string }
  }
  if (leader === undefined) return undefined

  return leader === header.member_id ? 'leader' : 'follower'
}
