// For Copycat's own packages. Anything here may change in any release.

// Conversions for hot paths that cannot afford a buffer object.
export { latin1FromBytes, writeLatin1 } from './latin1.ts'
export { putSafeInteger, putUint32, takeSafeInteger, takeUint32 } from './little-endian.ts'
export { readSafeInteger, writeSafeInteger } from './safe-integer.ts'

// The base on which `@copycat/buffer-mapped` builds its buffers.
export { MemoryBuffer } from './memory-buffer.ts'
export { MemoryBytes } from './memory-bytes.ts'
export { largestCapacity, checkCapacities, doubledSize, Memory, viewOver } from './memory.ts'
export type { Store } from './memory.ts'
