import { TransportError } from '@copycat/transport'
import { silentLogger } from '@copycat/utils'
import { VirtualContext } from '@copycat/utils/testing'
import { describe, expect, it } from 'vitest'
import { DnsCache } from '../src/dns-cache.ts'

class Clock extends VirtualContext {
  async pass(millis: number): Promise<void> {
    const end = this.now + millis
    do await new Promise(setImmediate)
    while (this.fireNext(end))
  }
}

/** A name server. A record is an address or an error code, with the milliseconds that the answer takes. */
function site(records: Record<string, readonly [string, number]>) {
  const context = new Clock()
  const seen = { running: 0, most: 0, warnings: [] as string[] }
  const resolve = async (host: string) => {
    const [address, millis] = records[host]!
    seen.most = Math.max(seen.most, ++seen.running)
    await new Promise<void>((done) => context.timer(context.monotonic() + millis, done))
    seen.running -= 1
    if (address.startsWith('E')) throw Object.assign(new Error(address), { code: address })

    return [{ address, family: 4 }]
  }

  const cache = new DnsCache(resolve, { context, logger: { ...silentLogger, warn: (line) => void seen.warnings.push(line) } })

  /** What a dial learns within a second. */
  const dial = async (host: string): Promise<unknown> => {
    let answer: unknown
    cache.lookup(host, {}, (error, address) => (answer = error?.message ?? address))
    await context.pass(1_000)
    return answer
  }

  return { cache, records, seen, dial }
}

describe('DnsCache', () => {
  it('runs one look-up at a time for two silent names, uses their last answers, and warns once of each', async () => {
    const { records, seen, dial } = site({ a: ['10.0.0.1', 1], b: ['10.0.0.2', 1] })

    for (let round = 0; round < 30; round++) {
      expect(await dial('a')).toBe('10.0.0.1')
      expect(await dial('b')).toBe('10.0.0.2')
      records['a'] = records['b'] = ['EAI_AGAIN', 10_000]
    }

    expect(seen).toMatchObject({ most: 1, warnings: [expect.stringContaining('DNS look-up of a'), expect.anything()] })
  })

  it('keeps an answer that came too late for the next dial, and blames DNS until then', async () => {
    const { cache, dial } = site({ a: ['10.0.0.1', 1_500] })
    const timedOut = (): never => cache.rethrow('a', new TransportError('COPYCAT_TRANSPORT_CONNECT_TIMEOUT', 'no answer'))

    expect(await dial('a')).toBeUndefined()
    expect(timedOut).toThrow('DNS has not answered for a')
    expect([await dial('a'), await dial('a')]).toEqual(['10.0.0.1', '10.0.0.1'])
    expect(timedOut).toThrow('no answer')
  })

  it('follows a name that moves or disappears', async () => {
    const { records, dial } = site({})
    for (const answer of ['10.0.0.1', '10.0.0.2', 'ENOTFOUND', 'EAI_AGAIN', '10.0.0.3']) {
      records['pod'] = [answer, 5]
      expect(await dial('pod')).toBe(answer)
    }
  })

  it('finds a healthy name at once while another one is silent', async () => {
    const { dial } = site({ off: ['EAI_AGAIN', 10_000], on: ['10.0.0.2', 1] })

    expect(await dial('off')).toBeUndefined()
    expect(await dial('on')).toBe('10.0.0.2')
  })
})
