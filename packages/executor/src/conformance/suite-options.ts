import type { Operation, Query } from '@copycat/protocol'
import type { Serializer } from '@copycat/serializer'
import type { StateMachine } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'
import type { SeededRandom } from '@copycat/utils/testing'

/** The functions of a test runner that the suite needs. Those of vitest, node:test and mocha fit as they are. */
export interface TestRunner {
  readonly describe: (name: string, body: () => void) => unknown
  readonly it: (name: string, body: () => Promise<void>) => unknown
}

/** Options of `testStateMachine`. */
export interface StateMachineSuiteOptions {
  readonly test: TestRunner
  /** Makes a new state machine in its initial state. */
  readonly create: () => StateMachine
  /**
   * Makes a random command or query that a client could send, for the entry at `index`. Use few keys and few values, so that
   * operations affect each other. Include commands that fail, that depend on the state, and that remove something.
   */
  readonly operation: (random: SeededRandom, index: LogIndex) => Operation<unknown>
  /**
   * Queries whose answers together show the whole state. The suite asks them after every entry.
   */
  readonly probes: readonly Query<unknown>[]
  /**
   * For operations, results and events without a codec of their own.
   * @default `new Serializer()`
   */
  readonly serializer?: Serializer
  /**
   * Random logs per case.
   * @default 50
   */
  readonly logs?: number
  /**
   * Entries in each log.
   * @default 100
   */
  readonly entries?: number
  /**
   * Seed of the first log. Each further log has the next seed. A failure names the seed of its log.
   * @default 1
   */
  readonly seed?: number
}

/** The options of one case, with the defaults filled in. */
export type StateMachineSetup = Required<Omit<StateMachineSuiteOptions, 'test'>>
