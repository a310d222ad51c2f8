import { existsSync } from 'node:fs'
import type { StoreAddress, ValueSize } from '../load/messages.ts'
import { largeQuota, startEtcd } from './etcd-system.ts'
import { startPostgres } from './postgres-system.ts'
import { findProgram } from './programs.ts'
import { defaultRedis, type RedisSetup, replicatedRedis, startRedis, syncedRedis } from './redis-system.ts'
import { startRestate } from './restate-system.ts'
import type { System } from './system.ts'
import { startZooKeeper, zooKeeperJar } from './zookeeper-system.ts'

/** A system beside which Copycat is measured. */
interface Peer {
  readonly kind: StoreAddress['kind']
  readonly howToInstall: string
  /** Where its program is installed. */
  find(): string | undefined
  start(program: string, directory: string, size: ValueSize): Promise<System>
}

/** As the command line names them. */
export type PeerName = 'etcd' | 'zookeeper' | 'redis-replicas' | 'redis-fsync' | 'redis-default' | 'dbos' | 'restate'

export const peers: Readonly<Record<PeerName, Peer>> = {
  etcd: {
    kind: 'etcd',
    howToInstall: 'apt-get install etcd-server',
    find: () => findProgram('etcd'),
    start: (program, directory, size) => startEtcd(program, directory, size === 'large' ? [largeQuota] : []),
  },
  zookeeper: {
    kind: 'zookeeper',
    howToInstall: 'apt-get install zookeeper',
    find: () => (existsSync(zooKeeperJar) ? findProgram('java') : undefined),
    start: startZooKeeper,
  },
  'redis-replicas': redis('redis-replicas', replicatedRedis),
  'redis-fsync': redis('redis', syncedRedis),
  'redis-default': redis('redis', defaultRedis),
  dbos: {
    kind: 'dbos',
    howToInstall: 'apt-get install postgresql, and add /usr/lib/postgresql/VERSION/bin to your PATH',
    find: () => findProgram('postgres'),
    start: startPostgres,
  },
  restate: {
    kind: 'restate',
    // The package's only script reports the installation to its makers.
    howToInstall: 'npm install --global --ignore-scripts @restatedev/restate-server',
    find: () => findProgram('restate-server'),
    start: startRestate,
  },
}

/** Starts a peer. If it isn't installed, says how to change that, and returns undefined. */
export async function startPeer(name: PeerName, directory: string, size: ValueSize = 'small'): Promise<System | undefined> {
  const peer = peers[name]
  const program = peer.find()
  if (program !== undefined) return peer.start(program, directory, size)

  console.error(`${name} is not measured, because it is not installed: ${peer.howToInstall}`)
  return undefined
}

function redis(kind: Peer['kind'], setup: RedisSetup): Peer {
  return {
    kind,
    howToInstall: 'apt-get install redis-server',
    find: () => findProgram('redis-server'),
    start: (program, directory) => startRedis(program, directory, setup),
  }
}
