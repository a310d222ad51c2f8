/** Size of a digest in bytes. */
export const macBytes = 32

/** HMAC with SHA-256 over `bytes`, followed by the parts of `rest`. */
export type Mac = (key: Uint8Array, bytes: Uint8Array, rest?: readonly Uint8Array[]) => Uint8Array

/** The {@link Mac} of Node.js. It is looked up at run time, because this package also runs in browsers. */
export function builtInMac(key: Uint8Array, bytes: Uint8Array, rest: readonly Uint8Array[] = []): Uint8Array {
  const hmac = process.getBuiltinModule('node:crypto').createHmac('sha256', key).update(bytes)
  for (const part of rest) hmac.update(part)
  return hmac.digest()
}

/** Whether two digests are equal. The time does not depend on where they differ. */
export function isSameDigest(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false

  let difference = 0
  for (let index = 0; index < a.length; index++) difference |= a[index]! ^ b[index]!
  return difference === 0
}
