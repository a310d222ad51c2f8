import { HeapBuffer } from '@copycat/buffer'
import { type Command, writeOperation } from '@copycat/protocol'
import { opaqueText } from '@copycat/protocol/codecs'
import type { Serializer } from '@copycat/serializer'

/** A command that a handler has written to another resource. It takes effect together with the handler's own changes. */
export interface ExternalWrite {
  readonly path: string
  /** The name of the type that the definition expects at the path. */
  readonly type: string
  /** The result of {@link encodeCommand}. */
  readonly operation: string
}

/** What handlers need in order to write to other resources. */
export interface ExternalResources {
  readonly serializer: Serializer
  idAt(path: string): number | undefined
  /** Called for each method that a handler has called on a resource. */
  onCall?(path: string, method: string, parameters: readonly unknown[]): void
}

/** Encodes a command as a string with one character for each byte. */
export function encodeCommand(command: Command<unknown>, serializer: Serializer): string {
  const out = HeapBuffer.allocate(128)
  writeOperation(command, out, serializer)
  return opaqueText(out.flip().readView(out.remaining))
}
