// @module-tag heavy
import { Serializer } from '@copycat/serializer'
import { type Commit, type Executor, type StateMachine, VersionedMap } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'
import { entryProbes, EntryRegisters, randomEntry, type Write } from './entry-registers.ts'
import { StateRegisters } from './state-registers.ts'
import { probes, type Put, randomOperation, Registers, type Remove, type Value } from './registers.ts'

/** Runs the suite. @returns the message of the first failure, or undefined when all cases pass. */
function failureOf(create: () => StateMachine): string | undefined {
  const operations =
    create() instanceof EntryRegisters ? { operation: randomEntry, probes: entryProbes } : { operation: randomOperation, probes }
  const setup = { create, ...operations, serializer: new Serializer(), logs: 12, entries: 100, seed: 1 }
  for (const one of stateMachineCases) {
    try {
      runCase(one, setup)
    } catch (error) {
      return (error as Error).message
    }
  }

  return undefined
}

let processWide = 0

/** State machines with one mistake each. */
const brokenMachines: Readonly<Record<string, () => StateMachine>> = {
  'a random result': () =>
    new (class extends Registers {
      override put(commit: Commit<Put>): number | undefined {
        return Math.random() < 0 ? 1 : super.put(commit)
      }
    })(),
  'a result that counts the calls in this process': () =>
    new (class extends Registers {
      override put(commit: Commit<Put>): number | undefined {
        processWide += 1
        return (super.put(commit) ?? 0) + processWide
      }
    })(),
  'a snapshot() that forgets a field': () =>
    new (class extends Registers {
      private puts = 0
      override put(commit: Commit<Put>): number | undefined {
        this.puts += 1
        return (super.put(commit) ?? 0) + this.puts
      }
    })(),
  'a snapshot that shows commands that are applied while its chunks are taken': () =>
    new (class extends Registers {
      override snapshot(): Iterable<Uint8Array> {
        return Object.assign(this.lateChunks(), { stateHash: 0 })
      }

      *lateChunks(): Generator<Uint8Array> {
        yield new Uint8Array(0)
        yield* this.values.snapshot()
      }

      override install(chunks: Iterable<Uint8Array>): void {
        super.install([...chunks].filter((chunk) => chunk.length > 0))
      }
    })(),
  'an install that loses timers': () =>
    new (class extends Registers {
      override install(chunks: Iterable<Uint8Array>): void {
        const read = new VersionedMap<Value>()
        read.install(chunks)
        for (const [key, value] of read) this.values.set(key, { ...value, expires: false })
      }
    })(),
  'a state in a variable of configure()': () =>
    new (class extends StateRegisters {
      private count = (): number => 0
      override configure(executor: Executor): void {
        let puts = 0
        this.count = () => (puts += 1)
        super.configure(executor)
      }

      override put(commit: Commit<Put>): number | undefined {
        return (super.put(commit) ?? 0) + this.count()
      }
    })(),
  'a command that depends on entries which are given up': () =>
    new (class extends EntryRegisters {
      override write(commit: Commit<Write>): number | undefined {
        const { key } = commit.operation
        return this.state.values.has(key) ? this.state.values.get(key)!.value : super.write(commit)
      }
    })(),
  'an entry that is given up while it still contributes': () =>
    new (class extends EntryRegisters {
      override write(commit: Commit<Write>): number | undefined {
        if (commit.operation.value === 0) commit.clean()
        return super.write(commit)
      }
    })(),
  'a result that depends on how often a snapshot was taken': () =>
    new (class extends Registers {
      private snapshots = 0
      override remove(commit: Commit<Remove>): number | undefined {
        return this.snapshots > 0 ? undefined : super.remove(commit)
      }

      override snapshot(): Iterable<Uint8Array> {
        this.snapshots += 1
        return super.snapshot()
      }
    })(),
}

describe('the suite, with broken state machines', () => {
  it.each(Object.keys(brokenMachines))(
    'fails %s',
    (name) => {
      expect(failureOf(brokenMachines[name]!)).toMatch(/^seed \d+: /)
    },
    60_000,
  )
})
