import { inspect } from 'node:util'
import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import { AdminClient } from '@copycat/client'
import { parseAddress } from '@copycat/protocol'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import type { Connection } from '@copycat/transport'
import { TcpTransport } from '@copycat/transport-tcp'
import { WebSocketTransport } from '@copycat/transport-ws'
import { WebSocketClient } from '@copycat/transport-ws/client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { encodeJoinToken } from '../src/environment/join-token.ts'
import { openCopycat } from '../src/index.ts'
import { boxes } from './boxes.ts'

const secret = 'nobody-may-ever-print-this-secret'
const secrets = { members: [secret] }
const authority = new TestAuthority()
const tls = { ...authority.issue('server'), ca: authority.ca }
const members = [{ id: 1, host: '127.0.0.1', port: 1 }]
const replicaOptions = { memberId: 1, members, storage: new Storage({ level: 'MEMORY' }), resources: [DistributedMap] }
const reference = { module: '@copycat/transport-tcp', export: 'TcpTransport', options: { secrets, tls } }

/** How a secret would look: as text, as the bytes of an array or a buffer, inside a token, or as a private key. */
const traces = [secret, Buffer.from(secret).join(), Buffer.from(secret).toString('hex'), 'copycat_Wy', 'PRIVATEKEY']

/** Like the serializers of loggers, this skips cycles instead of throwing. */
function jsonOf(value: unknown): string {
  const seen = new Set<unknown>()
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === 'bigint') return String(part)
    if (typeof part !== 'object' || part === null) return part
    if (seen.has(part)) return undefined

    seen.add(part)
    return part instanceof Uint8Array ? part.subarray(0, 100).join() : part
  })
}

/**
 * All that `inspect` shows at full depth. That repeats shared objects, which takes many seconds for a member, and skips what is
 * left after 128 MB. So this inspects each reachable object once instead.
 */
async function inspectFully(root: unknown): Promise<string> {
  const objects = new Set([root])
  const texts: string[] = []
  for (const each of objects) {
    if (Object(each) !== each) continue

    texts.push(inspect(each, { depth: 0, showHidden: true, maxStringLength: null }))
    if (ArrayBuffer.isView(each) || typeof each === 'function') continue

    for (const key of Reflect.ownKeys(each as object)) objects.add(Object.getOwnPropertyDescriptor(each, key)?.value)
    if (each instanceof Map || each instanceof Set) for (const entry of each) objects.add(entry)
    if (each instanceof Promise) objects.add(await Promise.race([each, Promise.resolve()]).catch((error: unknown) => error))
  }

  return texts.join()
}

async function leaksOf(objects: Record<string, unknown>): Promise<string[]> {
  const printed = `${await inspectFully(objects)} ${jsonOf(objects)}`.replace(/\s+/g, '')
  return traces.filter((trace) => printed.includes(trace))
}

describe('no secret shows when printing', () => {
  it('a member, a client, or what they hand out', { tags: 'heavy' }, async () => {
    const [first, second, third] = await boxes(3)
    const founder = await first.open({ bootstrap: 'single', secret, tls })
    const joined = await second.open({ join: await founder.joinToken(), tls })
    const client = await third.open({ members: first.address, address: undefined, dataDir: undefined, secrets, tls })
    const map = await client.create('/map', DistributedMap)
    await using admin = new AdminClient(client.connection)

    await admin.reports()

    const { server, connection } = joined
    expect(await leaksOf({ founder, joined, client, server, connection, session: client.session, map, admin })).toEqual([])
  })

  it.each([
    ['TCP', () => new TcpTransport({ secrets })],
    ['TCP with certificates', () => new TcpTransport({ secrets, tls })],
    ['WebSockets', () => new WebSocketTransport({ tls: false, secrets })],
    ['WebSockets with certificates', () => new WebSocketTransport({ secrets, tls })],
  ])('a transport for %s, its server or its connections', async (_name, create) => {
    const transport = create()
    onTestFinished(() => transport.close())
    const accepted: Connection[] = []
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => accepted.push(connection))
    const dialed = await transport.connect(server.address, { timeout: 10_000 })

    expect(await leaksOf({ transport, server, dialed, accepted })).toEqual([])
  })

  it("a browser's transport, a replica for a worker thread, or its builder", async () => {
    const browser = new WebSocketClient({ secure: false, secrets, webSocket: Object as never })
    const replica = new CopycatReplica({ ...replicaOptions, thread: 'worker', transport: reference })
    const builder = CopycatReplica.builder().with({ thread: 'worker', transport: reference })

    expect(await leaksOf({ browser, replica, builder })).toEqual([])
  })

  it('an error of opening', { tags: 'heavy' }, async () => {
    const [first, second] = await boxes(2)
    await first.open({ bootstrap: 'single' })
    const join = encodeJoinToken('a'.repeat(32), [{ id: 1, ...parseAddress(first.address) }], [secret])
    const inWorker = { ...replicaOptions, thread: 'worker' } as const
    const mistakes: Record<string, () => Promise<unknown>> = {
      wrongSecret: () => second.open({ join }),
      otherCluster: () => first.open({ join }),
      cutToken: () => second.open({ join: join.slice(0, -1) }),
      tokenWithRestore: () => second.open({ join, restore: 'backup' }),
      tokenAsAddress: () => second.open({ address: join }),
      tokenAsOptions: () => openCopycat(join as never),
      misspelled: () => openCopycat({ secert: secret } as never),
      twoSecrets: () => second.open({ bootstrap: 'single', secret, secrets }),
      portInUse: () => second.open({ bootstrap: 'single', secret, tls, address: first.address }),
      referenceWithoutWorker: () => CopycatReplica.open({ ...replicaOptions, transport: reference as never }),
      incompleteReference: () => CopycatReplica.open({ ...inWorker, transport: { options: { secrets } } as never }),
      referenceWithCode: () =>
        CopycatReplica.open({ ...inWorker, transport: { ...reference, options: { tls: { ...tls, inspect } } } }),
    }

    for (const [name, open] of Object.entries(mistakes)) {
      const error = await open().catch((thrown: unknown) => thrown)
      expect(error, name).toBeInstanceOf(Error)
      expect.soft(await leaksOf({ error }), name).toEqual([])
    }
  })
})
