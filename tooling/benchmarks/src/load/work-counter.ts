import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Socket } from 'node:net'
import { GCProfiler, getHeapStatistics } from 'node:v8'
import type { Work } from './messages.ts'

let syncs = 0

/** Makes {@link countWork} see syncs. Call it before Copycat is imported, which keeps its own reference to `fdatasync`. */
export function watchSyncs(): void {
  const { fdatasync } = fs
  const counted = (descriptor: number, done: fs.NoParamCallback): void => {
    syncs += 1
    fdatasync(descriptor, done)
  }

  Object.assign(fs, { fdatasync: counted })
  syncBuiltinESMExports()
}

/**
 * Starts to count the work of this process. The counts are taken below Copycat, so that every version is measured in the same
 * way. They depend on the machine far less than a rate does, but include heartbeats and about ten logged hashes a second.
 * @param lastIndex returns the index of the last entry in this process's log.
 * @returns a function that stops counting, and returns the counts.
 */
export function countWork(lastIndex: () => number): () => Work {
  const indexBefore = lastIndex()
  const syncsBefore = syncs
  const messages = countSocketWrites()
  const allocatedBytes = countAllocatedBytes()

  return () => ({
    entries: lastIndex() - indexBefore,
    syncs: syncs - syncsBefore,
    messages: messages(),
    allocatedBytes: allocatedBytes(),
  })
}

function countSocketWrites(): () => number {
  let count = 0
  const originals = (['_write', '_writev'] as const).map((name) => {
    const original = Reflect.get(Socket.prototype, name) as (...args: unknown[]) => void
    Socket.prototype[name] = function (this: Socket, ...args: unknown[]) {
      count += 1
      original.apply(this, args)
    }
    return [name, original] as const
  })

  return () => {
    for (const [name, original] of originals) Socket.prototype[name] = original
    return count
  }
}

/** What was allocated on the heap is its growth, plus everything that the garbage collector has freed meanwhile. */
function countAllocatedBytes(): () => number {
  const profiler = new GCProfiler()
  profiler.start()

  const before = getHeapStatistics().used_heap_size
  return () => {
    let bytes = getHeapStatistics().used_heap_size - before
    for (const { beforeGC, afterGC } of profiler.stop().statistics)
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize
    return bytes
  }
}
