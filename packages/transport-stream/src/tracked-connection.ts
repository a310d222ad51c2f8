import type { CloseReason } from '@copycat/transport'
import type { Access } from './handshake/access.ts'
import { StreamConnection } from './stream-connection.ts'
import type { OpenedStream } from './stream-listener.ts'
import type { StreamConnectionOptions } from './stream-options.ts'

/**
 * A connection that reports its end to the transport, and closes when its secret is revoked. It cannot use `onClose`, whose only
 * callback belongs to the user.
 */
export class TrackedConnection extends StreamConnection {
  private readonly ended: () => void

  constructor({ stream, channelBinding }: OpenedStream, options: StreamConnectionOptions, access: Access, ended: () => void) {
    super(stream, {
      ...options,
      authentication: options.authentication && { ...options.authentication, ...(channelBinding && { channelBinding }) },
    })
    const unsubscribe = access.onReplace(() => {
      if (!this.secrets.every((secret) => access.knows(secret))) this.close()
    })
    this.ended = () => {
      unsubscribe()
      ended()
    }
  }

  protected override release(reason: CloseReason, wasHandshake: boolean): void {
    super.release(reason, wasHandshake)
    this.ended()
  }
}
