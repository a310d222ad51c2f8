import { MessageType } from '@copycat/protocol/wire'
import { tuned } from '@copycat/utils/flow'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { QueryOptions } from '../src/index.ts'
import type { OperationScope } from '../src/operations/scope-index.ts'
import { closeClient, track } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

const onKey = (key: number, resource = 1): OperationScope => ({ resource, key: Uint8Array.of(key) })

/** A client whose commands get no answer. */
async function open(maxInFlight = 1_024) {
  const cluster = new ScriptedCluster()
  const client = await cluster.client(tuned({ maxInFlight }))
  onTestFinished(() => closeClient(cluster, client))
  cluster.unanswered.add(MessageType.commands)

  const submit = (method: 'submitCommand' | 'submitQuery') => (scope?: OperationScope, options?: QueryOptions) =>
    track(client[method]((out) => out.writeUint8(1), String, options, scope))
  return {
    cluster,
    write: submit('submitCommand'),
    read: submit('submitQuery'),
    turn: () => cluster.context.advance(1),
    awaitedSequences: () => cluster.queries.map(({ sequence }) => sequence),
  }
}

describe('A query', () => {
  it.each([
    ['waits for its key', onKey(1), onKey(1), 1],
    ['waits for its key in the form of a string', { resource: 1, key: '\xff' }, onKey(255), 1],
    ['waits for a command on its whole resource', { resource: 1 }, onKey(1), 1],
    ['waits for a command without a scope', undefined, onKey(1), 1],
    ['of a whole resource waits for any key', onKey(1), { resource: 1 }, 1],
    ['without a scope waits for everything', onKey(1), undefined, 2],
    ['does not wait for another key', onKey(2), onKey(1), 0],
    ['does not wait for another resource', onKey(1, 2), onKey(1), 0],
  ])('%s', async (_, written, asked, sequence) => {
    const { write, read, turn, awaitedSequences } = await open()
    write(written)
    await turn()

    write({ resource: 9 })
    read(asked)
    await turn()
    expect(awaitedSequences()).toEqual([sequence])
  })

  it('waits for a command whose caller has given up', async () => {
    const { cluster, write, read, turn, awaitedSequences } = await open()
    const abandoned = write(onKey(1), { timeout: 5 })
    await cluster.context.advance(10)
    expect(abandoned.status).toBe('TIMEOUT unknown')

    read(onKey(1))
    await turn()
    expect(awaitedSequences()).toEqual([1])
  })

  it('waits for a queued command, however many follow it, and lets the other queries of its turn pass', async () => {
    const { write, read, turn } = await open(1)
    write(onKey(0))
    read(onKey(3))
    await turn()

    write(onKey(1))
    const early = read(onKey(1))
    for (let count = 0; count < 600; count++) write(onKey(2))

    const late = read(onKey(1))
    const other = read(onKey(3))
    await turn()

    expect({ early: early.status, late: late.status, other: other.status }).toEqual({
      early: 'pending',
      late: 'pending',
      other: 'ok',
    })
  })

  it('is sent although waiting queries fill the window', async () => {
    const { cluster, write, read, turn, awaitedSequences } = await open(1)
    cluster.unanswered.add(MessageType.queries)
    write(onKey(1))

    for (const key of [1, 1, 2]) {
      read(onKey(key))
      await turn()
    }
    expect(awaitedSequences()).toEqual([1, 0])
  })
})
