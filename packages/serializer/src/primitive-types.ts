import type { BuiltinType } from './builtin-type.ts'
import { SerializationError } from './errors.ts'
import { builtinIds, costs } from './format.ts'

/** A class of views of an ArrayBuffer. Its bytes are written as they are in memory, little endian. */
interface ViewConstructor {
  new (buffer: ArrayBuffer): ArrayBufferView
  readonly prototype: ArrayBufferView
}

function bytesOf(part: unknown): ArrayBuffer {
  if (!(part instanceof Uint8Array)) throw new SerializationError('bytes were expected')
  return part.buffer as ArrayBuffer
}

const arrayBuffer: BuiltinType = {
  id: builtinIds.arrayBuffer,
  prototypes: [ArrayBuffer.prototype],
  cost: costs.binary,
  takeApart: (value: ArrayBuffer, parts) => void parts.push(new Uint8Array(value)),
  make: ([, bytes]) => bytesOf(bytes),
}

function viewType(id: number, view: ViewConstructor): BuiltinType {
  return {
    id,
    prototypes: [view.prototype],
    cost: costs.binary,
    takeApart: ({ buffer, byteOffset, byteLength }: ArrayBufferView, parts) =>
      void parts.push(new Uint8Array(buffer, byteOffset, byteLength)),
    make: ([, bytes]) => new view(bytesOf(bytes)),
  }
}

/** Typed arrays and ArrayBuffers. */
export const primitiveTypes: readonly BuiltinType[] = Object.freeze([
  arrayBuffer,
  viewType(builtinIds.dataView, DataView),
  viewType(builtinIds.int8Array, Int8Array),
  viewType(builtinIds.uint8ClampedArray, Uint8ClampedArray),
  viewType(builtinIds.int16Array, Int16Array),
  viewType(builtinIds.uint16Array, Uint16Array),
  viewType(builtinIds.int32Array, Int32Array),
  viewType(builtinIds.uint32Array, Uint32Array),
  { ...viewType(builtinIds.float16Array, Float16Array), since: 2 },
  viewType(builtinIds.float32Array, Float32Array),
  viewType(builtinIds.float64Array, Float64Array),
  viewType(builtinIds.bigInt64Array, BigInt64Array),
  viewType(builtinIds.bigUint64Array, BigUint64Array),
])
