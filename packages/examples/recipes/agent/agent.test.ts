// @module-tag heavy
import { DistributedJobQueue, UnrecoverableError } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'
import { type Action, type Agents, decide, openAgents, readPages, runAgents, type Services } from './agent.ts'

async function openCluster(size: number): Promise<TestCluster> {
  const cluster = await TestCluster.open({ size, resources: [DistributedJobQueue], logger: { warn() {}, error: console.error } })
  onTestFinished(() => cluster.close())
  return cluster
}

/**
 * A model that follows a script, and sandboxes that record what they have done. Each output begins with the number of the next
 * turn, so the model goes wrong if the transcript does.
 * @param during is awaited in each call, before its effect.
 */
function fakeServices(script: (turn: number) => Action, during: (call: string) => unknown) {
  const effects: string[] = []
  const effect = async (text: string): Promise<void> => {
    await during(text)
    effects.push(text)
  }
  const outputOf = async (call: string): Promise<string> => {
    await effect(call)
    return `${Number(call.split(' ')[1]) + 1} `.padEnd(20_000, '.')
  }

  const services: Services = {
    model: {
      async next(transcript) {
        await during('model')
        return script(Number.parseInt(transcript.at(-1)!))
      },
      summarize: async (transcript) => transcript.at(-1)!.slice(0, 10),
    },
    sandboxes: { open: () => effect('open'), run: (_name, command) => outputOf(command), release: () => effect('release') },
  }
  return { services, effects, read: outputOf }
}

const run = (turn: number, isRisky = false): Action => ({ kind: 'run', command: `run ${turn}`, isRisky })
const read = (turn: number): Action => ({ kind: 'read', urls: [`read ${turn}`] })
const answer: Action = { kind: 'answer', text: 'done' }

const start = (agents: Agents) => agents.add({ sandbox: 'box', prompt: '0' }, { name: 'agent' })

/** Approves the command that the job waits for, if any, which must not have run yet. @returns the name of that wait. */
async function approveNext(agents: Agents, id: number, effects: readonly string[]): Promise<string | undefined> {
  const { waitsFor } = (await agents.get(id))!
  if (waitsFor?.kind !== 'message') return undefined

  expect(effects).not.toContain(waitsFor.step.replace('approval', 'run'))
  await decide(agents, id, waitsFor.step, 'approve')
  return waitsFor.step
}

it('runs 2,000 turns with a failing model, although the leader and a worker die', async () => {
  const cluster = await openCluster(3)
  const script = (turn: number): Action => (turn % 40 === 7 ? read(turn) : run(turn, turn % 100 === 30))
  const hang = { isReached: false }
  let modelCalls = 0
  const fake = fakeServices(
    (turn) => (turn === 2_000 ? answer : script(turn)),
    async (call) => {
      if (call === 'model' && ++modelCalls % 20 === 0) throw new Error('the model is overloaded')
      if (call !== 'run 1210' || hang.isReached) return

      hang.isReached = true
      await new Promise(() => {})
    },
  )

  const agents = await openAgents(await cluster.client())
  const doomed = await cluster.client()
  await runAgents(await openAgents(doomed), fake.services)
  await readPages(await openAgents(await cluster.client()), fake.read)
  const { id } = await start(agents)

  const approvals: string[] = []
  const approveUntil = async (isReached: () => boolean): Promise<void> => {
    for (let seconds = 0; seconds < 600 && !isReached(); seconds++) {
      await cluster.advance(1_000)
      const step = await cluster.until(approveNext(agents, id, fake.effects))
      if (step !== undefined) approvals.push(step)
    }
    expect(isReached()).toBe(true)
  }

  await approveUntil(() => fake.effects.length > 600)
  await cluster.kill(await cluster.leader())
  await approveUntil(() => hang.isReached)
  await cluster.kill(doomed)
  await runAgents(await openAgents(await cluster.client()), fake.services)
  await approveUntil(() => fake.effects.includes('release'))

  const turns = Array.from({ length: 2_000 }, (_, turn) => `${script(turn).kind} ${turn}`)
  expect(await cluster.until(agents.result(id))).toBe('done')
  expect(fake.effects).toEqual(['open', ...turns, 'release'])
  expect(approvals).toHaveLength(20)
})

it('releases the sandbox last, at whichever step it is cancelled', async () => {
  const cluster = await openCluster(1)
  const agents = await openAgents(await cluster.client())
  const script = [run(0, true), read(1), run(2), answer]

  // Each call takes a moment and ignores its signal, so a cancel can arrive before its effect.
  const {
    services,
    effects,
    read: readPage,
  } = fakeServices(
    (turn) => script[turn]!,
    () => agents.counts(),
  )
  await runAgents(await openAgents(await cluster.client()), services, 2)
  await readPages(await openAgents(await cluster.client()), readPage)

  const lastSteps = new Set<string>()
  for (let delay = 0; delay < 200; delay++) {
    effects.length = 0
    const { id } = await start(agents)
    for (let roundTrips = 0; roundTrips < delay; roundTrips++) await approveNext(agents, id, effects)
    await agents.cancel(id)
    await cluster.advance(1_000)

    const { state, steps } = (await agents.get(id))!
    const lastStep = steps.at(-1)?.name
    if (lastStep !== undefined) lastSteps.add(lastStep)

    const inSandbox = effects.filter((effect) => !effect.startsWith('read'))
    expect(inSandbox.at(-1), `after '${lastStep}'`).toBe('release')
    expect(await agents.counts()).toMatchObject({ waiting: 0, delayed: 0, retrying: 0, active: 0, failed: 0 })
    if (state === 'completed') break
  }

  expect([...lastSteps]).toEqual([
    ...['release if stopped', 'open', 'model 0', 'approval 0', 'tool 0', 'model 1', 'read 1', 'pages 1', 'summary'],
    ...['model 2', 'tool 2', 'model 3', 'release'],
  ])
})

it("doesn't run a rejected command, and releases the sandbox if the model fails for good", async () => {
  const cluster = await openCluster(1)
  const agents = await openAgents(await cluster.client())
  const script = (turn: number): Action => {
    if (turn === 0) return run(0, true)
    throw new UnrecoverableError('the model refuses')
  }
  const { services, effects } = fakeServices(script, () => {})
  await runAgents(agents, services)
  const { id } = await start(agents)

  await decide(agents, id, 'approval 0', 'reject')
  await cluster.advance(1_000)

  expect(await agents.get(id)).toMatchObject({ state: 'failed', failedStep: 'model 1' })
  expect(effects).toEqual(['open', 'release'])
})
