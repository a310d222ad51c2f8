import { checkOptions, type OptionRules } from '@copycat/utils'
import { accessCases } from './access-cases.ts'
import { closingCases } from './closing-cases.ts'
import { clusterCases } from './cluster-cases.ts'
import { connectingCases } from './connecting-cases.ts'
import { flowCases } from './flow-cases.ts'
import { messageCases } from './message-cases.ts'
import { requestCases } from './request-cases.ts'
import { wireCases } from './wire-cases.ts'
import type { TransportCapability, TransportSetup } from './transport-setup.ts'

/** The functions of a test runner that the suite needs. Those of vitest, node:test and mocha fit. */
export interface TestRunner {
  readonly describe: (name: string, body: () => void) => unknown
  readonly it: {
    (name: string, body: () => Promise<void>): unknown
    /** Gets the cases that need something `unsupported`. Without it, they are left out. */
    readonly skip?: (name: string, body: () => Promise<void>) => unknown
  }
}

/** A missing capability and the reason. The cases that need it are skipped, with the reason in their names. */
export interface Unsupported {
  readonly capability: TransportCapability
  readonly reason: string
}

/**
 * Options of {@link testTransport}.
 * @inline
 */
export interface TransportSuiteOptions {
  readonly test: TestRunner
  readonly create: () => Promise<TransportSetup>
  readonly unsupported?: readonly Unsupported[]
}

const allCases = [
  ...connectingCases,
  ...clusterCases,
  ...accessCases,
  ...messageCases,
  ...requestCases,
  ...flowCases,
  ...closingCases,
  ...wireCases,
]

/**
 * Registers the cases that every `Transport` must pass. Each case gets its own setup. After the case, also after a failure, the
 * suite closes its transports and disposes of it.
 */
export function testTransport(options: TransportSuiteOptions): void {
  checkOptions(
    options,
    { test: true, create: true, unsupported: true } satisfies OptionRules<TransportSuiteOptions>,
    'testTransport(options)',
  )

  const { test, create, unsupported = [] } = options
  test.describe('conforms to the transport contract', () => {
    for (const { name, needs, run } of allCases) {
      const missing = unsupported.find(({ capability }) => capability === needs)
      if (missing !== undefined) {
        test.it.skip?.(`${name} (does not apply: ${missing.reason})`, async () => {})
        continue
      }

      test.it(name, async () => {
        const setup = await create()
        try {
          await run(setup)
        } finally {
          await Promise.all([setup.client.close(), setup.server.close()])
          await setup.dispose()
        }
      })
    }
  })
}
