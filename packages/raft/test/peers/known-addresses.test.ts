import { describe, expect, it } from 'vitest'
import { KnownAddresses } from '../../src/peers/known-addresses.ts'

const configured = { host: 'published', port: 1 }
const at = (port: number): { host: string; port: number } => ({ host: 'inside', port })

/** The addresses in the order in which they are tried, when all fail. */
function round(addresses: KnownAddresses): string[] {
  const tried: string[] = []
  for (;;) {
    const { next } = addresses
    tried.push(`${next.host}:${next.port}`)
    if (!addresses.recordFailure(next)) return tried
  }
}

describe('KnownAddresses', () => {
  it('tries the address of the options alone where no other is known', () => {
    expect(round(new KnownAddresses(configured))).toEqual(['published:1'])
  })

  it('tries the advertised address first, unless another one is working', () => {
    const moved = new KnownAddresses(configured)
    moved.learn(at(2), false)
    expect(round(moved)).toEqual(['inside:2', 'published:1'])

    const translated = new KnownAddresses(configured)
    translated.learn(at(2), true)
    expect(round(translated)).toEqual(['published:1', 'inside:2'])
  })

  it('begins with the address that has worked last', () => {
    const addresses = new KnownAddresses(configured)
    addresses.learn(at(2), false)
    expect(addresses.recordFailure(addresses.next)).toBe(true)

    addresses.recordSuccess(addresses.next)
    expect(round(addresses)).toEqual(['published:1', 'inside:2'])
  })

  it('forgets the oldest addresses, but never the one of the options', () => {
    const addresses = new KnownAddresses(configured)
    for (let port = 2; port < 20; port++) addresses.learn(at(port), false)

    expect(round(addresses)).toEqual(['inside:19', 'inside:18', 'inside:17', 'published:1'])
  })
})
