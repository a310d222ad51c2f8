import { ClientCore, resolveRaftClientOptions } from '@copycat/client/internal'
import type { Transport } from '@copycat/transport'
import type { Context } from '@copycat/utils'

/** Where a {@link Witness} runs. */
export interface WitnessWorld {
  readonly context: Context
  readonly transport: Transport
  readonly members: readonly string[]
}

/** An idle client that outlives its cluster. It shows whether a client moves on to another cluster at the same addresses. */
export class Witness {
  private client: ClientCore | undefined
  private hasNewSession = false

  constructor({ context, transport, members }: WitnessWorld) {
    ClientCore.open(resolveRaftClientOptions({ context, transport, members, logger: {} })).then(
      (client) => (this.client = client),
      () => undefined,
    )
  }

  /** Call this when the first cluster is gone for good. */
  watch(): void {
    this.client?.onRecover(() => (this.hasNewSession = true))
  }

  get hasMovedOn(): boolean {
    return this.hasNewSession
  }
}
