import { HeapBuffer } from '@copycat/buffer'
import type { Resource } from '@copycat/core'
import { type Command, writeOperation } from '@copycat/protocol'

/** Maximum commands and bytes in flight. A client queues that much without `OverloadedError`, however slow its server is. */
const maxBatch = 250
const maxBatchBytes = 1 << 20

/**
 * Sends commands to a resource in their order, and stops soon after one has failed.
 * @returns how many there were.
 */
export async function submitAll(resource: Resource, commands: Iterable<Command<unknown>>): Promise<number> {
  const context = resource['~context']
  let batch: Uint8Array[] = []
  let count = 0
  let bytes = 0

  const send = async (): Promise<void> => {
    const results = batch.map((command) =>
      context.submitCommand(
        (out) => void out.writeBytes(command),
        () => undefined,
      ),
    )

    batch = []
    bytes = 0
    await Promise.all(results)
  }

  for (const command of commands) {
    const out = HeapBuffer.allocate(128)
    writeOperation(command, out, context.serializer)

    count += 1
    bytes += out.position
    batch.push(out.flip().readBytes(out.remaining))
    if (batch.length === maxBatch || bytes >= maxBatchBytes) await send()
  }

  await send()
  return count
}
