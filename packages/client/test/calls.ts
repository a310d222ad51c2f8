import { CopycatError } from '@copycat/utils'
import type { QueryOptions } from '../src/index.ts'
import type { ClientCore } from '../src/internal.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'

export interface TrackedCall {
  /** `pending`, `ok`, or the code and outcome of the call's error, such as `TIMEOUT unknown`. */
  status: string
}

/** Tracks a call, so that a test can check its status without awaiting it. */
export function track(call: Promise<unknown>): TrackedCall {
  const result = { status: 'pending' }
  call.then(
    () => {
      result.status = 'ok'
    },
    (error: unknown) => {
      result.status = CopycatError.is(error) ? `${error.code.replace('COPYCAT_', '')} ${error.outcome}` : String(error)
    },
  )
  return result
}

export const statusesOf = (calls: readonly TrackedCall[]): string[] => calls.map((call) => call.status)

export const write = (client: ClientCore, options: QueryOptions = {}): Promise<number> =>
  client.submitCommand(
    (out) => out.writeUint8(1),
    () => 0,
    options,
  )

/** Submits a command and tracks it. */
export const command = (client: ClientCore, options: QueryOptions = {}): TrackedCall => track(write(client, options))

/** Submits a query and tracks it. */
export const query = (client: ClientCore, options: QueryOptions = {}): TrackedCall =>
  track(
    client.submitQuery(
      (out) => out.writeUint8(1),
      () => 0,
      options,
    ),
  )

/** Milliseconds within which a client closes even if no server answers. */
const longestClose = 11_100

/** Closes a client, whatever the cluster does. */
export async function closeClient({ context }: ScriptedCluster, client: ClientCore): Promise<void> {
  const closed = client.close()
  await context.advance(longestClose)
  await closed
}
