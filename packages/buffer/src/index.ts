/**
 * Tools for binary formats: buffers in the memory of one thread ({@link HeapBuffer}) or of several ({@link DirectBuffer}), bytes
 * of a fixed size, pools, and functions for hot loops. `@copycat/buffer/file` has buffers in files, for Node.js.
 * `@copycat/buffer-mapped` has buffers in memory-mapped files.
 *
 * @example
 * const buffer = HeapBuffer.allocate(16, 1024)
 * buffer.writeSafeInteger(2 ** 40).writeString('copycat').flip()
 * buffer.readSafeInteger() // 1099511627776
 * buffer.readString() // 'copycat'
 *
 * @packageDocumentation
 */
export { PooledDirectAllocator, PooledHeapAllocator, UnpooledDirectAllocator, UnpooledHeapAllocator } from './allocator.ts'
export type { BufferAllocator } from './allocator.ts'
export type { BufferInput } from './buffer-input.ts'
export type { BufferOutput } from './buffer-output.ts'
export type { Buffer } from './buffer.ts'
export type { Bytes } from './bytes.ts'
export { DirectBuffer } from './direct-buffer.ts'
export { DirectBytes } from './direct-bytes.ts'
export {
  BufferOverflowError,
  BufferUnderflowError,
  MalformedBytesError,
  ReadOnlyBufferError,
  ReleasedBufferError,
} from './errors.ts'
export { HeapBuffer } from './heap-buffer.ts'
export { HeapBytes } from './heap-bytes.ts'
export type { ReferenceCounted } from './reference-counted.ts'
export { isWellFormed, utf8FromBytes, utf8Length, writeUtf8 } from './utf8.ts'
export { readVarint, maxVarintBytes, varintLength, writeVarint } from './varint.ts'
