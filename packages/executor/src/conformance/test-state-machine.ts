import { Serializer } from '@copycat/serializer'
import { checkOptions, type OptionRules } from '@copycat/utils'
import { runCase, stateMachineCases } from './cases.ts'
import type { StateMachineSetup, StateMachineSuiteOptions } from './suite-options.ts'

const optionRules: OptionRules<StateMachineSuiteOptions> = {
  test: true,
  create: true,
  operation: true,
  probes: true,
  serializer: true,
  logs: true,
  entries: true,
  seed: true,
}

/**
 * Registers the cases that every state machine must pass. They apply random logs several times: from the start, and from a
 * snapshot with the rest of the log. The snapshot holds what the state machine has chosen: its state or its live entries. All
 * runs must have the same results, events and states.
 */
export function testStateMachine(options: StateMachineSuiteOptions): void {
  checkOptions(options, optionRules, 'testStateMachine(options)')
  const { test, create, operation, probes, serializer = new Serializer(), logs = 50, entries = 100, seed = 1 } = options
  const setup: StateMachineSetup = { create, operation, probes, serializer, logs, entries, seed }

  test.describe('conforms to the state machine contract', () => {
    for (const one of stateMachineCases) test.it(one.name, async () => runCase(one, setup))
  })
}
