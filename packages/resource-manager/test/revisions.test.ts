import { Resource, ResourceClient } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { capabilitiesAt } from '@copycat/state-machine/runtime'
import { expect, it } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

class Touch extends Command<number[]> {
  static readonly operation = 'touch'
}

class Machine extends StateMachine {
  readonly state = { rises: [] as number[] }

  configure(executor: Executor): void {
    executor.register(Touch, () => this.state.rises)
  }

  override onRevision(revision: number): void {
    this.state.rises.push(revision)
  }
}

class Ladder extends Resource {
  static readonly type = 'ladder'
  static readonly revision = 3
  static stateMachine = (): StateMachine => new Machine()

  touch(): Promise<number[]> {
    return this.submit(new Touch())
  }
}

function managerAt(revision: number): ResourceManager {
  const manager = new ResourceManager([Ladder])
  manager.activate(new Map([['ladder', capabilitiesAt(revision, manager.capabilities.get('ladder')!)]]))
  return manager
}

it('each resource keeps its own revision while passivated and in snapshots, and the manager knows the oldest one', async () => {
  const cluster = new StateMachineCluster(managerAt(1))
  const copycat = new ResourceClient(new StateMachineClient(cluster))
  const oldest = (): number | undefined => cluster.runtime.oldestRevision?.('ladder')
  const first = await copycat.create('/first', Ladder)

  cluster.restart(managerAt(2))
  const second = await copycat.create('/second', Ladder)

  cluster.restart(managerAt(3))
  expect(oldest()).toBe(1)
  expect(await first.touch()).toEqual([2, 3])
  expect(oldest()).toBe(2)

  cluster.restart(managerAt(3))
  expect(await first.touch()).toEqual([2, 3])
  expect(await second.touch()).toEqual([3])
  expect(oldest()).toBe(3)

  await Promise.all([copycat.delete('/first'), copycat.delete('/second')])
  expect(oldest()).toBeUndefined()
})
