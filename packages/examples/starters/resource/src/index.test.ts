import assert from 'node:assert/strict'
import { describe, it } from 'node:test'
import { testStateMachine } from '@copycat/executor/conformance'
import { TestCluster } from '@copycat/testing'
import { Gate } from './index.ts'
import { IsOpen, Leave, Open, Wait } from './operations.ts'

testStateMachine({
  test: { describe, it },
  create: () => Gate.stateMachine(),
  operation: (random) => {
    if (random.integer(30) === 0) return new Open()
    return random.integer(3) === 0 ? new Leave(random.integer(5)) : new Wait(random.integer(5))
  },
  probes: [new IsOpen()],
  logs: 10,
})

it('keeps callers waiting until the gate opens', async () => {
  await using cluster = await TestCluster.open({ resources: [Gate] })
  const client = await cluster.client()
  const gate = await client.create('/start', Gate)
  const waiting = gate.wait()
  const impatient = assert.rejects(gate.wait({ timeout: 1_000 }), { code: 'COPYCAT_TIMEOUT' })

  // The cluster runs on virtual time, so a timeout expires only if the test moves the clock.
  await cluster.advance(2_000)

  await impatient
  await gate.open()
  await waiting
  await gate.wait()
})

it('rejects waiting calls when the gate is deleted', async () => {
  await using cluster = await TestCluster.open({ resources: [Gate] })
  const copycat = await cluster.client()
  const gate = await copycat.create('/start', Gate)

  const waiting = assert.rejects(gate.wait(), { code: 'COPYCAT_RESOURCE_DELETED' })
  await copycat.delete('/start')

  await waiting
})
