import type { Address, Connection } from '@copycat/transport'
import { decodeHello } from '../wire/hello.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'

/**
 * For a machine that listens but runs no server yet: calls `callback` with the address of the member that has opened this
 * connection, if a member has. Its hello is not answered, so it dials again later.
 */
export function onDialingMember(connection: Connection, callback: (address: Address) => void): void {
  if (connection.identity?.role !== 'member') return
  connection.handle(ServerMessageType.hello, (bytes) => {
    try {
      const { host, port } = decodeHello(bytes)
      callback({ host, port })
    } finally {
      connection.close()
    }
  })
}
