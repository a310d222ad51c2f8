import { crc32 } from 'node:zlib'
import type { AdminClient } from '@copycat/client'
import type { ReadableSnapshot } from '@copycat/protocol'
import { decodeSnapshotHeader } from '@copycat/storage/internal'
import type { Cli } from './cli.ts'
import { bytesText } from './quantities.ts'

/** A terminal shows at most this many lines about a copy. */
const progressSteps = 10

/** Runs `admin.backup(write)`. It says on standard error what it is waiting for, and shows the copy's progress in a terminal. */
export function backUpWithProgress(
  cli: Cli,
  admin: Pick<AdminClient, 'backup'>,
  write: (bytes: Uint8Array, offset: number) => Promise<void>,
): Promise<ReadableSnapshot> {
  let awaited = 'a member to take a snapshot'
  let size = 0
  const stepAt = (offset: number): number => Math.floor((progressSteps * offset) / size)

  const backup = admin.backup(async (bytes, offset) => {
    awaited = 'the snapshot to be copied'
    if (offset === 0) size = decodeSnapshotHeader(bytes, crc32)?.size ?? 0
    await write(bytes, offset)

    const copied = offset + bytes.length
    const isNextStep = copied < size && stepAt(copied) > stepAt(offset)
    if (isNextStep && cli.terminal.isInteractive) cli.notify(`copied ${bytesText(copied)} of ${bytesText(size)}`)
  })

  return cli.wait(() => awaited, backup)
}
