import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import * as restate from '@restatedev/restate-sdk'
import { connect } from '@restatedev/restate-sdk-clients'
import type { StoreAddress } from '../messages.ts'
import { stepNames, type Workflows } from './workflows.ts'

/** The handler of a service has durable steps too, and costs less than a workflow, which also has a key and state. */
const steps = restate.service({
  name: 'steps',
  handlers: {
    async run(context: restate.Context) {
      let sum = 0
      for (const name of stepNames) sum += await context.run(name, () => 1)
      return sum
    },
  },
})

const receiver = restate.workflow({
  name: 'receiver',
  handlers: {
    run: (context: restate.WorkflowContext) => context.promise<number>('go').get(),
    go: (context: restate.WorkflowSharedContext, value: number) => context.promise<number>('go').resolve(value),
  },
})

/** Serves the handlers over HTTP/2, on which a step needs no new request, and registers them with the server. */
export async function openRestateWorkflows({ host, port, adminPort }: StoreAddress): Promise<Workflows> {
  // By default, it prints two lines for each invocation.
  const endpoint = createServer(restate.createEndpointHandler({ services: [steps, receiver], logger: () => {} }))
  await once(endpoint.listen(0, host), 'listening')

  const response = await fetch(`http://${host}:${adminPort}/deployments`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ uri: `http://${host}:${(endpoint.address() as AddressInfo).port}` }),
  })
  if (!response.ok) throw new Error(`Restate has refused the handlers: ${await response.text()}`)

  const ingress = connect({ url: `http://${host}:${port}` })

  return {
    runSteps: async () => ingress.serviceClient(steps).run(),
    async startReceiver() {
      const workflow = ingress.workflowClient(receiver, randomUUID())
      await workflow.workflowSubmit()
      return { answer: async (value) => (await Promise.all([workflow.go(value), workflow.workflowAttach()]))[1] }
    },
    // The server keeps its idle connections open, so we don't wait for them.
    close: async () => void endpoint.close(),
  }
}
