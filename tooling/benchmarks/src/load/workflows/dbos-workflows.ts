import { DBOS } from '@dbos-inc/dbos-sdk'
import type { StoreAddress } from '../messages.ts'
import { stepNames, type Workflows } from './workflows.ts'

const steps = DBOS.registerWorkflow(
  async () => {
    let sum = 0
    for (const name of stepNames) sum += await DBOS.runStep(() => Promise.resolve(1), { name })
    return sum
  },
  { name: 'steps' },
)

const receiver = DBOS.registerWorkflow(async () => (await DBOS.recv<number>('go'))!, { name: 'receiver' })

/** Workflows run in the process that starts them, which is the quickest way, because a queue of DBOS is polled. */
export async function openDbosWorkflows({ host, port }: StoreAddress): Promise<Workflows> {
  // A larger pool than the default of 10 connections is no faster, even for 64 workflows at a time.
  // It connects to nothing but Postgres, unless it gets the key of a Conductor or an endpoint for OTLP.
  DBOS.setConfig({
    name: 'comparison',
    systemDatabaseUrl: `postgresql://postgres@${host}:${port}/dbos?sslmode=disable`,
    enableOTLP: false,
    tracingEnabled: false,
    logLevel: 'error',
  })
  await DBOS.launch()

  return {
    runSteps: () => steps(),
    async startReceiver() {
      const handle = await DBOS.startWorkflow(receiver)()
      return { answer: async (value) => (await Promise.all([DBOS.send(handle.workflowID, value, 'go'), handle.getResult()]))[1] }
    },
    close: () => DBOS.shutdown(),
  }
}
