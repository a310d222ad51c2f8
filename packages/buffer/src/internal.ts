// Not covered by semver: anything here may change in any release. For packages with other kinds of buffers.
export { latin1FromBytes, writeLatin1 } from './latin1.ts'
export { MemoryBuffer } from './memory-buffer.ts'
export { MemoryBytes } from './memory-bytes.ts'
export { largestCapacity, checkCapacities, doubledSize, Memory, viewOver } from './memory.ts'
export type { Store } from './memory.ts'
export { readSafeInteger, writeSafeInteger } from './safe-integer.ts'
