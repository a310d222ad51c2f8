// A process that runs one job, and prints its spans as JSON. Its argument is the address of the cluster.
import { CopycatClient } from '@copycat/core'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import { trace } from '@opentelemetry/api'
import { collectTraces } from '../src/opentelemetry.ts'
import { spansOf, startTracing } from './tracing.ts'

const exporter = startTracing()
collectTraces()

const transport = new TcpTransport()
const client = await CopycatClient.open({ members: [process.argv[2]!], transport, logger: {} })
const mails = await client.create('/mails', DistributedJobQueue)
await new Promise((onCompleted) => {
  void mails.work(
    async () => {
      await new Promise((resolve) => setImmediate(resolve))
      trace.getTracer('worker').startSpan('smtp').end()
    },
    { onCompleted },
  )
})

await client.close()
await transport.close()
console.log(JSON.stringify(spansOf(exporter)))
