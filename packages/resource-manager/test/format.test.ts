import { readFileSync } from 'node:fs'
import { expectGolden, goldenAdvice } from '@copycat-tooling/vitest-config/golden'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { ResourceClient } from '@copycat/core'
import type { EncodedResult } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { SessionId } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { Turnstile } from '../examples/turnstile.ts'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

const hex = (bytes: Uint8Array | string): string => Buffer.from(bytes as string, 'latin1').toString('hex')
const unhex = (digits: string): Uint8Array => new Uint8Array(Buffer.from(digits, 'hex'))

/** A cluster that records all operations with their results and, before those, the events. */
class Recorder extends StateMachineCluster {
  readonly lines: string[] = []

  override register(sink: (event: Uint8Array) => void): SessionId {
    return super.register((event) => {
      this.lines.push(`event ${hex(event)}`)
      sink(event)
    })
  }

  override command(bytes: Uint8Array, session: SessionId): EncodedResult {
    return this.record('command', bytes, () => super.command(bytes, session))
  }

  override query(bytes: Uint8Array, session: SessionId): EncodedResult {
    return this.record('query', bytes, () => super.query(bytes, session))
  }

  private record(kind: string, bytes: Uint8Array, run: () => EncodedResult): EncodedResult {
    const result = run()
    this.lines.push(`${kind} ${hex(bytes)} -> ${result === undefined ? 'nothing' : hex(result)}`)
    return result
  }
}

/** What the first test sends and receives, in order. `ManagerTag` describes tags and fields. */
const file = new URL('golden/manager-operations.json', import.meta.url)

describe('the operations of the resource manager', () => {
  it('are encoded with the same bytes as in earlier versions', async () => {
    const cluster = new Recorder(new ResourceManager([Turnstile]))
    const copycat = new ResourceClient(new StateMachineClient(cluster), new Serializer())
    const gate = await copycat.create('/gate', Turnstile)

    await gate.onPass(() => undefined)
    await gate.pass()

    await copycat.exists('/gate')
    await copycat.get('/gate', Turnstile)
    await copycat.keys('/')
    await copycat.delete('/gate', { force: true })
    await copycat.delete('/gate')
    await expect.poll(takeWarnings).toEqual([expect.stringContaining("'/gate' was deleted")])

    expectGolden(file, cluster.lines)
  })

  it('are decoded from the bytes of earlier versions, with the same results and events', () => {
    const cluster = new Recorder(new ResourceManager([Turnstile]))
    const session = cluster.register(() => undefined)
    const golden = JSON.parse(readFileSync(file, 'utf8')) as string[]

    for (const line of golden) {
      const [kind, bytes] = line.split(' ')
      if (kind === 'command') cluster.command(unhex(bytes!), session)
      if (kind === 'query') cluster.query(unhex(bytes!), session)
    }

    expect(cluster.lines, goldenAdvice).toEqual(golden)
  })
})
