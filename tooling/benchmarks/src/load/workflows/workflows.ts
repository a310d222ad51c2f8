import { setTimeout as delay } from 'node:timers/promises'
import { ascending, middle } from '../../median.ts'
import type { WorkflowLoad } from '../messages.ts'

/** A system's workflows, together with the worker that runs them. A system has the methods that are measured on it. */
export interface Workflows {
  /** Runs a workflow with the steps of {@link stepNames}, each of which returns 1. @returns their sum. */
  runSteps?(): Promise<number>
  /** Starts a workflow that returns the value of the first message that it gets. */
  startReceiver?(): Promise<Receiver>
  /** Runs a parent that adds so many children and reads their results. @returns how many it has read. */
  runParent?(children: number): Promise<number>
  close(): Promise<void>
}

/** A workflow that waits for a message. */
export interface Receiver {
  /** Sends the message, and returns the result of the workflow. */
  answer(value: number): Promise<number>
}

export const stepNames: readonly string[] = ['reserve', 'charge', 'ship']

/** Jobs that a worker runs at a time, where it needs a limit. */
export const concurrency = 100

/** Milliseconds in which all receivers that were started reach their wait. */
const settlingTime = 200

/** Puts a load on the workflows, and returns the figure that {@link WorkflowLoad} describes. */
export function measureWorkflows(workflows: Workflows, load: WorkflowLoad): Promise<number> {
  switch (load.of) {
    case 'steps':
      return rateOf(() => expectResult(workflows.runSteps!(), stepNames.length), load.inFlight, load.duration)
    case 'children':
      return childrenPerSecond(workflows, load.children, load.duration)
    case 'messages':
      return answerTime(workflows, load.count)
  }
}

async function childrenPerSecond(workflows: Workflows, children: number, duration: number): Promise<number> {
  return children * (await rateOf(() => expectResult(workflows.runParent!(children), children), 1, duration))
}

/** Runs that are under way at the end are waited for, and count with their time, because one may take as long as the window. */
async function rateOf(run: () => Promise<void>, inFlight: number, duration: number): Promise<number> {
  const start = performance.now()
  let done = 0
  const loop = async (): Promise<void> => {
    do {
      await run()
      done++
    } while (performance.now() < start + duration)
  }

  await Promise.all(Array.from({ length: inFlight }, loop))
  return (1_000 * done) / (performance.now() - start)
}

async function answerTime(workflows: Workflows, count: number): Promise<number> {
  const receivers: Receiver[] = []
  while (receivers.length < count) receivers.push(await workflows.startReceiver!())
  await delay(settlingTime)

  const micros: number[] = []
  for (const [value, receiver] of receivers.entries()) {
    const start = performance.now()
    await expectResult(receiver.answer(value), value)
    micros.push(1_000 * (performance.now() - start))
  }
  return middle(ascending(micros))
}

async function expectResult(result: Promise<number>, expected: number): Promise<void> {
  const actual = await result
  if (actual !== expected) throw new Error(`a workflow has returned ${actual} instead of ${expected}`)
}
