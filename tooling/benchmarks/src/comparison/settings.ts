import { grpcOptions } from '../load/stores/etcd-store.ts'
import { spinDelay } from '../load/stores/zookeeper-store.ts'
import { largeQuota } from '../systems/etcd-system.ts'
import { postgresSettings } from '../systems/postgres-system.ts'
import { restateSettings } from '../systems/restate-system.ts'
import { zooKeeperProperties } from '../systems/zookeeper-system.ts'

const code = (settings: readonly string[]): string => settings.map((setting) => `\`${setting}\``).join(' and ')

/** The settings of each system, as a list in Markdown. */
export const settings: string = [
  '- Copycat: a secret, so its connections are encrypted, and otherwise default options. The other systems run unencrypted.',
  `- etcd: default server options; ${code(Object.entries(grpcOptions).map((entry) => entry.join('=')))} in the client.`,
  `- etcd with values of 10 kB: also ${code([largeQuota])}, because it keeps every old value.`,
  `- ZooKeeper: its sample configuration with ${code(zooKeeperProperties)}; \`spinDelay=${spinDelay}\` in the client.`,
  '- Redis with fsync: `appendfsync always` and no snapshots; with three servers, also `WAIT 1`.',
  '- ioredis, also under BullMQ: where calls overlap, `enableAutoPipelining` on or off, whichever was faster in the warm-up.',
  `- DBOS: default options and no queue; one Postgres server that syncs, with ${code(postgresSettings)}.`,
  `- Restate: one server that syncs, with ${code(restateSettings)}; its steps run in a service, over HTTP/2.`,
].join('\n')
