import { HeapBuffer } from '@copycat/buffer'
import type { ClientOrigin } from '@copycat/protocol'
import { claimedName } from '@copycat/protocol/internal'
import { decodeRegisterRequest, type RegisterRequest } from '@copycat/protocol/wire'
import { joinBytes } from '@copycat/utils'

/** Prefixes a client's registration request with its address, which only the member that it is connected to knows. */
export function withAddress(address: string, request: Uint8Array): Uint8Array {
  const out = HeapBuffer.allocate(64).writeString(address)
  return joinBytes([out.flip().readBytes(out.remaining), request])
}

/**
 * Decodes a registration request that `withAddress` has prefixed with the client's address.
 * @throws {ProtocolError} {RangeError}
 */
export function decodeRegistration(bytes: Uint8Array, account: string): RegisterRequest & { readonly origin: ClientOrigin } {
  const input = HeapBuffer.wrap(bytes)
  const address = input.readString()
  const request = decodeRegisterRequest(input.readView(input.remaining))
  return { ...request, origin: { account, name: claimedName(request.name ?? ''), address } }
}
