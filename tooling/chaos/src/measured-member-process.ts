import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { collectMetrics } from '@copycat/metrics'
import { CopycatReplica, type CopycatReplicaOptions } from '@copycat/replica'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { type File, NodeFileSystem, Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { register } from '@prometheus-io/client'
import { Sluggard } from './sluggard.ts'

// An application with a replica and `/metrics`. It outlives a failure of its replica. Its parent can damage its disk.

/** The argument of this program. */
export interface MemberMetrics extends Omit<CopycatReplicaOptions, 'transport' | 'storage' | 'resources'> {
  readonly directory: string
  readonly metricsPort: number
}

/** The message that the parent sends. */
export type DiskFault = 'slow' | 'broken'

let fault: DiskFault | undefined

class FaultyFileSystem extends NodeFileSystem {
  override async open(...args: Parameters<NodeFileSystem['open']>): Promise<File> {
    const file = await super.open(...args)
    const sync = file.sync.bind(file)
    file.sync = async () => {
      if (fault === 'broken') throw Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO' })
      if (fault === 'slow') await delay(1_200)
      return sync()
    }
    return file
  }
}

const { directory, metricsPort, ...options } = JSON.parse(process.argv[2]!) as MemberMetrics
process.on('message', (message: DiskFault) => (fault = message))
process.on('disconnect', () => process.exit(0))
collectMetrics()
createServer((_request, response) => {
  void register.metrics().then((text) => response.setHeader('content-type', register.contentType).end(text))
}).listen(metricsPort, '127.0.0.1')
await CopycatReplica.open({
  bootstrap: 'all',
  ...options,
  openTimeout: Infinity,
  transport: new TcpTransport(),
  storage: new Storage({ directory, fileSystem: new FaultyFileSystem() }),
  resources: [DistributedMap, DistributedQueue, DistributedJobQueue, Sluggard],
})
