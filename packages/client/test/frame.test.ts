import { MessageType } from '@copycat/protocol/wire'
import { describe, expect, it } from 'vitest'
import { closeClient, command, query, statusesOf } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

describe('many calls in one turn', () => {
  it('leave in frames of at most 512, so that no answer settles thousands of them in one turn', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client()

    const calls = Array.from({ length: 1_300 }, () => command(client))
    const reads = Array.from({ length: 600 }, () => query(client))
    await cluster.context.advance(1_000)

    expect(new Set(statusesOf([...calls, ...reads]))).toEqual(new Set(['ok']))
    expect(cluster.commands.map(({ count }) => count)).toEqual([512, 512, 276])
    expect(cluster.received.filter((type) => type === MessageType.queries)).toHaveLength(2)

    await closeClient(cluster, client)
  })
})
