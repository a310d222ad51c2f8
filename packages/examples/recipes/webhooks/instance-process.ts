// One of the three instances that webhooks.slow.test.ts starts. Each is a member of the cluster, and delivers webhooks.
import { CopycatReplica, DistributedJobQueue, Storage, TcpTransport } from '@copycat/all'
import { openWebhooks } from './webhooks.ts'

const [memberId, directory, ...ports] = process.argv.slice(2)
process.on('disconnect', () => process.exit(1))

const replica = await CopycatReplica.open({
  memberId: Number(memberId),
  members: ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port: Number(port) })),
  bootstrap: 'all',
  transport: new TcpTransport(),
  storage: new Storage({ directory: directory! }),
  resources: [DistributedJobQueue],
})

const webhooks = await openWebhooks(replica, {
  async post(endpoint, event, signal) {
    const headers = { instance: memberId! }
    const response = await fetch(endpoint, { method: 'POST', headers, body: JSON.stringify(event), signal })
    await response.body?.cancel()
    return response.status
  },
})

// Each message is a list of events to send. The answer names the leader.
process.on('message', (events: { endpoint: string; id: string }[]) => {
  const sending = events.map(({ endpoint, id }) => webhooks.send(endpoint, { id, body: null }))
  void Promise.all(sending).then(() => process.send!(replica.server.status.leader ?? 0))
})
process.send!('ready')
