import assert from 'node:assert/strict'
import { HeapBuffer, HeapBytes, PooledHeapAllocator } from '@copycat/buffer'

// #region buffer
const buffer = HeapBuffer.allocate(16, 1024) // starts at 16 bytes and can grow to 1024
buffer.writeString('Lisbon').writeVarint(545_000)
buffer.flip()
console.log(buffer.readString(), buffer.readVarint()) // Lisbon 545000
// #endregion buffer
assert.equal(buffer.remaining, 0)

// #region bytes
const bytes = HeapBytes.allocate(8)
bytes.writeInt32(-1, 4) // writes -1 at offset 4
console.log(bytes.readInt32(4)) // -1
// #endregion bytes
assert.equal(bytes.readInt32(4), -1)

// #region pool
const pool = new PooledHeapAllocator()
const message = pool.allocate(4096)
message.writeString('short-lived')
message.release()
console.log(pool.leased) // 0
// #endregion pool
assert.equal(pool.leased, 0)
