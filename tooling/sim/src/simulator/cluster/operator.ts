import { AdminClient } from '@copycat/client'
import type { Transport } from '@copycat/transport'
import { type Context, CopycatError } from '@copycat/utils'
import { errorText } from '../error-text.ts'

/** What an operator needs in order to create the cluster. */
export interface OperatorWorld {
  readonly context: Context
  readonly transport: Transport
  readonly members: readonly string[]
  readonly restore: boolean
  /** Whether any server has run as a member of a cluster. */
  hasCluster(): boolean
  fail(text: string): void
}

/** Milliseconds after which an operator runs the command again. */
const retryMillis = 200

/** Runs `copycat init`, and repeats it after a failure until there is a cluster. */
export function startOperator({ context, transport, members, restore, hasCluster, fail }: OperatorWorld): void {
  const admin = new AdminClient({ members, transport, context, name: 'operator', timeout: 1_000 })

  const init = (): void => {
    admin.init({ restore }).then(
      () => void admin.close(),
      (error: unknown) => {
        if (!CopycatError.is(error)) fail(`\`copycat init\` has crashed: ${errorText(error)}`)
        else if (hasCluster()) void admin.close()
        else context.timer(context.monotonic() + retryMillis, init)
      },
    )
  }
  init()
}
