import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import type { Connection } from '../rows.ts'
import { ask, ProgramSystem } from './program-system.ts'
import { versionOf } from './programs.ts'
import type { System } from './system.ts'

/** Where Debian's package puts ZooKeeper. The file names the other libraries that it needs. */
export const zooKeeperJar = '/usr/share/java/zookeeper.jar'

/**
 * Work that the administrator's guide lets you turn off without losing durability: access control, which no other system does
 * here either, and a running digest of the data. Its `flushDelay` is left off, because callers who wait for their writes would
 * wait for the delay as well.
 */
export const zooKeeperProperties: readonly string[] = ['zookeeper.skipACL=yes', 'zookeeper.digest.enabled=false']

/** Starts three ZooKeeper servers with the time-outs of its sample configuration. They sync each write by default. */
export async function startZooKeeper(java: string, directory: string): Promise<System> {
  const ports = await freePorts(9)
  const members = [1, 2, 3].map((id) => ({ id, own: ports.slice(3 * id - 3, 3 * id) }))
  const servers = members.map(({ id, own }) => {
    const dataDir = path.join(directory, `zookeeper-${id}`)
    const configuration = path.join(dataDir, 'zoo.cfg')
    const port = own[2]!
    const lines = [
      'tickTime=2000',
      'initLimit=10',
      'syncLimit=5',
      `dataDir=${dataDir}`,
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
      'admin.enableServer=false',
      ...members.map((member) => `server.${member.id}=127.0.0.1:${member.own[0]}:${member.own[1]}`),
    ]

    mkdirSync(dataDir)
    writeFileSync(path.join(dataDir, 'myid'), String(id))
    writeFileSync(configuration, lines.join('\n'))

    // ZooKeeper's own script for starting a server sets this heap.
    const jvm = ['-Xmx1000m', ...zooKeeperProperties.map((property) => `-D${property}`)]
    return { port, args: [...jvm, '-cp', zooKeeperJar, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', configuration] }
  })

  const name = `ZooKeeper ${versionOf(java, ['-cp', zooKeeperJar, 'org.apache.zookeeper.version.VersionInfoMain'])}`
  return ProgramSystem.start({ name, kind: 'zookeeper', program: java, servers, roleAt })
}

async function roleAt(port: number): Promise<Connection | undefined> {
  return /Mode: (leader|follower)/.exec(await ask(port, 'srvr'))?.[1] as Connection | undefined
}
