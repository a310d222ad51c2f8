import { afterEach, describe, expect, it, vi } from 'vitest'

afterEach(() => {
  vi.unstubAllGlobals()
  vi.resetModules()
})

describe('bytes', () => {
  it('are written alike from a Buffer and a Uint8Array, and are read as a Buffer on Node.js', async () => {
    const { Serializer } = await import('../src/index.ts')
    const serializer = new Serializer()

    expect([...serializer.encode(Buffer.of(1, 2))]).toEqual([...serializer.encode(Uint8Array.of(1, 2))])
    expect(serializer.copy(Uint8Array.of(1, 2))).toStrictEqual(Buffer.of(1, 2))
  })

  it('are read as a Uint8Array in a browser', async () => {
    vi.stubGlobal('Buffer', undefined)

    vi.resetModules()
    const { Serializer } = await import('../src/index.ts')
    const copy = new Serializer().copy(Uint8Array.of(1, 2))

    expect(copy.constructor).toBe(Uint8Array)
    expect([...copy]).toEqual([1, 2])
  })
})
