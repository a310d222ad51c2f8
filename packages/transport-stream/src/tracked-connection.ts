import type { CloseReason } from '@copycat/transport'
import { StreamConnection } from './stream-connection.ts'
import type { OpenedStream } from './stream-listener.ts'
import type { StreamConnectionOptions } from './stream-options.ts'

/** A connection that reports its end to the transport. It cannot use `onClose`, whose only callback belongs to the user. */
export class TrackedConnection extends StreamConnection {
  private readonly ended: () => void

  constructor({ stream, channelBinding }: OpenedStream, options: StreamConnectionOptions, ended: () => void) {
    super(stream, {
      ...options,
      authentication: options.authentication && { ...options.authentication, ...(channelBinding && { channelBinding }) },
    })
    this.ended = ended
  }

  protected override release(reason: CloseReason, wasHandshake: boolean): void {
    super.release(reason, wasHandshake)
    this.ended()
  }
}
