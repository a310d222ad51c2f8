import { testFileSystem } from '@copycat/storage/conformance'
import { describe, it } from 'vitest'
import { Machine } from './machine.ts'

describe('SimFileSystem', () => {
  let seed = 0
  testFileSystem({
    test: { describe, it },
    create: async () => {
      seed += 1
      const machine = new Machine(seed)
      await machine.done(machine.fileSystem.makeDirectory('data'))
      await machine.done(machine.fileSystem.syncDirectory('data'))
      const clock = runClock(machine)

      return {
        fileSystem: machine.fileSystem,
        directory: 'data',
        powerCut: async () => {
          machine.powerCycle()
          return machine.fileSystem
        },
        limit: async (bytes) => machine.disk.change({ capacity: machine.disk.usedBytes + bytes }),
        dispose: () => clock.stop(),
      }
    },
  })
})

/** Lets virtual time pass all the time, because the suite waits for promises. */
function runClock(machine: Machine): { readonly stop: () => Promise<void> } {
  let isStopped = false
  const run = async (): Promise<void> => {
    while (!isStopped) {
      await machine.pass(1_000)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }

  const ended = run()
  return {
    stop: () => {
      isStopped = true
      return ended
    },
  }
}
