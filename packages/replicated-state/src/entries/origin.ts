import { HeapBuffer } from '@copycat/buffer'
import type { ClientOrigin } from '@copycat/protocol'

/** Encodes a client's origin as three strings: account, name and address. */
export function writeOrigin(out: HeapBuffer, { account, name, address }: ClientOrigin): HeapBuffer {
  return out.writeString(account).writeString(name).writeString(address)
}

export function readOrigin(input: HeapBuffer): ClientOrigin {
  return { account: input.readString(), name: input.readString(), address: input.readString() }
}

export function encodeOrigin(origin: ClientOrigin): Uint8Array {
  const out = writeOrigin(HeapBuffer.allocate(128), origin)
  return out.flip().readBytes(out.remaining)
}
