import { Command } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, type SnapshotInstallation, runToEnd, StateMachine } from '@copycat/state-machine'
import { expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'

class Push extends Command<number> {
  static readonly operation = 'push'
}

/** Collects the items of a snapshot in a field. @param clearsFirst false: an unfinished installation leaves items there. */
function runWith({ clearsFirst }: { clearsFirst: boolean }): void {
  class Stack extends StateMachine {
    items: number[] = []
    incoming: number[] = []

    configure(executor: Executor): void {
      executor.register(Push, () => this.items.push(1))
    }

    snapshot(): Uint8Array[] {
      return this.items.map((item) => Uint8Array.of(item))
    }

    install(chunks: Iterable<Uint8Array>): void {
      runToEnd(this.installInSlices(chunks))
    }

    *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
      if (clearsFirst) this.incoming = []
      for (const [item] of chunks) {
        this.incoming.push(item!)
        yield
      }

      this.items = this.incoming.splice(0)
    }
  }

  const setup = { create: () => new Stack(), operation: () => new Push(), probes: [], serializer: new Serializer() }
  runCase(
    stateMachineCases.find(({ name }) => name.includes('unfinished installation'))!,
    { ...setup, logs: 5, entries: 60, seed: 1 },
  )
}

it('finds a state machine that keeps something of an unfinished installation', () => {
  expect(() => runWith({ clearsFirst: true })).not.toThrow()
  expect(() => runWith({ clearsFirst: false })).toThrow('a replica that aborted an installation')
})
