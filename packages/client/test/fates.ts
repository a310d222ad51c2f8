import { CopycatError } from '@copycat/utils'
import type { QueryOptions } from '../src/index.ts'
import type { ClientCore } from '../src/internal.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'

/** How a call ends: `ok`, or the code and outcome of its error. */
export function fate(call: Promise<unknown>): { text: string } {
  const result = { text: 'open' }
  call.then(
    () => {
      result.text = 'ok'
    },
    (error: unknown) => {
      result.text = CopycatError.is(error) ? `${error.code.slice(8)} ${error.outcome}` : String(error)
    },
  )
  return result
}

export const write = (client: ClientCore, options: QueryOptions = {}): Promise<number> =>
  client.submitCommand(
    (out) => out.writeUint8(1),
    () => 0,
    options,
  )

/** A command, and how it ends. */
export const command = (client: ClientCore, options: QueryOptions = {}): { text: string } => fate(write(client, options))

/** A query, and how it ends. */
export const query = (client: ClientCore, options: QueryOptions = {}): { text: string } =>
  fate(
    client.submitQuery(
      (out) => out.writeUint8(1),
      () => 0,
      options,
    ),
  )

/** Closes a client, whatever the cluster does. */
export async function end({ context }: ScriptedCluster, client: ClientCore): Promise<void> {
  const closed = client.close()
  await context.advance(11_100)
  await closed
}
