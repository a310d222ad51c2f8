import { HeapBuffer } from '@copycat/buffer'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import { type Command, writeOperation } from '@copycat/protocol'
import type { Serializer } from '@copycat/serializer'
import type { StateMachine } from '@copycat/state-machine'
import type { ManagedResource } from './managed-resource.ts'

/** A built-in state machine with data that it keeps only while memory is plentiful. */
interface SpareHolder extends StateMachine {
  /** The estimated memory of that data. It must be 0 until the cluster's revision has the command that trims it. */
  '~spareBytes'?(): number
  /** A command that starts to reduce the data to `maxBytes`. The leader logs it under the session 0, and may repeat it. */
  '~trimCommand'?(maxBytes: number): Command
}

/** A passivated resource has none, because only a few kilobytes can be passivated. */
export function spareBytesOf(resource: ManagedResource): number {
  return holderOf(resource)?.['~spareBytes']?.() ?? 0
}

/** Implements `RuntimeAccounting.trimCommand`. */
export function trimCommandOf(resource: ManagedResource, maxBytes: number, serializer: Serializer): Uint8Array | undefined {
  const command = holderOf(resource)?.['~trimCommand']?.(maxBytes)
  if (command === undefined) return undefined

  const out = HeapBuffer.allocate(64)
  writeOperationHeader(out, ManagerTag.command, resource.id)
  writeOperation(command, out, serializer)
  return out.flip().readView(out.remaining)
}

function holderOf({ executor }: ManagedResource): SpareHolder | undefined {
  return executor?.machine
}
