import { afterEach, expect, it } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Counter, Get } from '../counter.ts'

let cluster: Cluster

afterEach(() => cluster.close())

it('refuses the state machine of a server that has closed', async () => {
  const stateMachine = new Counter()
  cluster = new Cluster(memoryDisks(1))
  const server = await cluster.open(1, { stateMachine })
  await server.close()

  await expect(cluster.open(1, { stateMachine })).rejects.toThrow('the Counter passed as stateMachine has already been used')
})

it('refuses the state machine of a server that is still opening', async () => {
  const stateMachine = new Counter()
  cluster = new Cluster(memoryDisks(2))
  const first = cluster.open(1, { stateMachine })

  await expect(cluster.open(2, { stateMachine })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

  await Promise.all([first, cluster.open(2)])
})

it('retries an open that failed after it had applied commands, without applying them twice', async () => {
  const opening = new AbortController()

  class AbortingCounter extends Counter {
    override onClose(): void {
      opening.abort()
    }
  }

  cluster = new Cluster(memoryDisks(1))
  await cluster.openAll()
  const writer = await cluster.client()
  await writer.submit(new Add(5))
  await writer.close()
  await cluster.server(1).close()

  const options = { stateMachine: new AbortingCounter(), checkDeterminism: false }
  await expect(cluster.open(1, { ...options, signal: opening.signal })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  await cluster.open(1, options)

  const reader = await cluster.client()
  expect(await reader.submit(new Get())).toBe(5)
})

it.each([
  ['stateMachine', Counter],
  ['stateMachine', { state: {} }],
  ['storage', { directory: 'data' }],
  ['transport', { secret: 'sixteen bytes or more' }],
])('asks for an instance as %s', async (option, value) => {
  cluster = new Cluster(memoryDisks(1))

  await expect(cluster.open(1, { [option]: value })).rejects.toThrow(`option ${option} must be an instance`)
})
