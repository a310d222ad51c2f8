/** The functions of a test runner that the suites need. Those of vitest, node:test and mocha fit. */
export interface TestRunner {
  readonly describe: (name: string, body: () => void) => unknown
  readonly it: {
    (name: string, body: () => Promise<void>): unknown
    /** Gets the cases that need something `unsupported`. Without it, they are left out. */
    readonly skip?: (name: string, body: () => Promise<void>) => unknown
  }
}

/** A missing capability and the reason. The cases that need it are skipped, with the reason in their names. */
export interface Unsupported<Capability extends string> {
  readonly capability: Capability
  readonly reason: string
}

/** One test case of a conformance suite. Its name states a property that every implementation must have. */
export interface SuiteCase<Setup, Capability extends string> {
  readonly name: string
  readonly needs?: Capability
  readonly run: (setup: Setup) => Promise<void>
}

/**
 * What a suite runs its cases with.
 * @inline
 */
export interface SuiteOptions<Setup, Capability extends string> {
  readonly test: TestRunner
  /** Makes a new setup, isolated from all others. */
  readonly create: () => Promise<Setup>
  readonly unsupported?: readonly Unsupported<Capability>[]
}

/** Registers cases. Each gets its own setup, which is disposed of after the case, also after a failure. */
export function register<Setup extends { dispose(): Promise<void> }, Capability extends string>(
  { test, create, unsupported = [] }: SuiteOptions<Setup, Capability>,
  cases: readonly SuiteCase<Setup, Capability>[],
): void {
  for (const { name, needs, run } of cases) {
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
        await setup.dispose()
      }
    })
  }
}
