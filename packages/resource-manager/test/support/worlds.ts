import { runCount } from '@copycat-tooling/vitest-config/runs'
import type { OperationOptions } from '@copycat/core'
import type { StateMachineClient } from '../../src/testing/index.ts'
import { ClosedError } from '@copycat/utils'

/** Number of runs of a property. */
export const numRuns: number = Number(process.env['COPYCAT_MODEL_RUNS'] ?? runCount(100))

/** Resolves when all pending calls have settled. */
export function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Makes a client refuse everything but releases and acknowledgements, like a draining client. */
export function drain(client: StateMachineClient): void {
  const submit = client.submitCommand.bind(client)
  client.submitCommand = (write, decode, options?: OperationOptions) =>
    options?.whileDraining === true
      ? submit(write, decode)
      : Promise.reject(new ClosedError('the client drains', { outcome: 'not-applied' }))
}
