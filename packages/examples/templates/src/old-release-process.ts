// A member of a release that knows only maps. It takes the arguments and the configuration file of the manifest.
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname } from 'node:path'
import {
  CopycatReplica,
  type CopycatReplicaOptions,
  DistributedMap,
  drainOnSignals,
  livenessHandler,
  readinessHandler,
  Storage,
  TcpTransport,
  type TcpTransportOptions,
} from '@copycat/all'
import { readSettings } from '@copycat/open/internal'

type Settings = Required<Pick<TcpTransportOptions, 'secrets'> & Pick<CopycatReplicaOptions, 'permissions'>>

const flag = (name: string): string => process.argv[process.argv.indexOf(name) + 1]!
const { secrets, permissions } = JSON.parse(readFileSync(flag('--config'), 'utf8')) as Settings
process.chdir(dirname(flag('--config')))

const replica = new CopycatReplica({
  memberId: Number(process.env['COPYCAT_ID']),
  members: readSettings({}, process.env).members!,
  transport: new TcpTransport({ secrets }),
  bootstrap: 'all',
  storage: new Storage({ directory: process.env['COPYCAT_DATA_DIR']! }),
  resources: [DistributedMap],
  permissions,
  openTimeout: Infinity,
})

createServer((request, response) => (request.url === '/live' ? livenessHandler : readinessHandler)(replica)(request, response))
  .listen(Number(flag('--probe-port')), '127.0.0.1')
  .unref()
drainOnSignals(replica)
await replica.open()
