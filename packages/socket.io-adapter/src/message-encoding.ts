import { types } from 'node:util'
import { type Serializer, SerializationError } from '@copycat/serializer'
import { type ClusterMessage, MessageType } from 'socket.io-adapter'

/**
 * Encodes a message for the other servers. A packet for clients is sent as JSON would show it, so that remote clients get what
 * local ones do. Other messages keep their types, unless the serializer doesn't know one.
 * @throws {SerializationError}
 */
export function encodeMessage(serializer: Serializer, message: unknown): Uint8Array {
  if ((message as ClusterMessage).type === MessageType.BROADCAST) return serializer.encode(plain(message, ''))

  try {
    return serializer.encode(message)
  } catch (error) {
    if (!(error instanceof SerializationError)) throw error
    return serializer.encode(plain(message, ''))
  }
}

interface Jsonable {
  toJSON?(key: string): unknown
}

/** Follows `JSON.stringify`, but keeps bytes and dates, which Socket.IO's parsers treat in their own ways. */
function plain(given: unknown, key: string): unknown {
  if (isBinary(given) || (given instanceof Date && given.toJSON === Date.prototype.toJSON)) return given

  const value = typeof (given as Jsonable | null)?.toJSON === 'function' ? (given as Required<Jsonable>).toJSON(key) : given
  if (typeof value === 'function' || typeof value === 'symbol') return undefined
  if (typeof value !== 'object' || value === null || isBinary(value)) return value
  if (isRawJson(value)) return JSON.parse(value.rawJSON)
  if (types.isBoxedPrimitive(value) && !types.isSymbolObject(value)) return value.valueOf()
  if (Array.isArray(value)) return value.map((item, index) => plain(item, String(index)))
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field, name)]))
}

/** The types of TypeScript 6, with which the documentation is built, lack this function. */
const isRawJson = Reflect.get(JSON, 'isRawJSON') as (value: object) => value is { readonly rawJSON: string }

function isBinary(value: unknown): boolean {
  return ArrayBuffer.isView(value) || value instanceof ArrayBuffer
}
