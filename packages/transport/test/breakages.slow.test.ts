// The suite is tested against pipes in memory. They are imported by path, because their package depends on this one.
import { testTransport } from '../src/conformance/index.ts'
import { describe, expect, it } from 'vitest'
import { brokenTransports } from '../../transport-stream/test/conformance/breakages.ts'
import { pipeSetup } from '../../transport-stream/test/conformance/pipe-transport.ts'
import type { Breakage } from '../../transport-stream/test/conformance/pipe-transport.ts'

/** Milliseconds after which a case counts as failed, because it may wait forever. The slowest correct one takes a second. */
const patience = { correct: 15_000, broken: 2500 }

describe('a broken transport', () => {
  it.each(brokenTransports.map(({ what, caught, breakage }) => [what, caught, breakage] as const))(
    'that %s fails "%s"',
    async (_, caught, breakage) => {
      expect(await outcome(caught, {}, patience.correct)).toBe('passed')
      expect(await outcome(caught, breakage, patience.broken)).toBe('failed')
    },
  )
})

describe('testTransport', () => {
  it('names every case differently', () => {
    const names = [...cases({}).keys()]

    expect(names.length).toBeGreaterThan(40)
    expect(new Set(names).size).toBe(names.length)
  })

  it('skips the cases that need a missing capability, and says why', () => {
    const run: string[] = []
    const skipped: string[] = []
    const collect = Object.assign((name: string) => run.push(name), { skip: (name: string) => skipped.push(name) })

    testTransport({
      test: { describe: (_, body) => body(), it: collect },
      create: async () => pipeSetup({}),
      unsupported: [{ capability: 'wire', reason: 'it is carried by pigeons' }],
    })

    expect(skipped.length).toBeGreaterThan(10)
    for (const name of skipped) expect(name).toContain('(does not apply: it is carried by pigeons)')
    expect(run.length + skipped.length).toBe(cases({}).size)
  })
})

/** The suite's cases by name. */
function cases(breakage: Breakage): Map<string, () => Promise<void>> {
  const found = new Map<string, () => Promise<void>>()
  testTransport({
    test: { describe: (_, body) => body(), it: (name, body) => void found.set(name, body) },
    create: async () => pipeSetup(breakage),
  })
  return found
}

async function outcome(name: string, breakage: Breakage, millis: number): Promise<'passed' | 'failed'> {
  const run = cases(breakage).get(name)
  if (run === undefined) throw new Error(`there is no case "${name}"`)

  let timer: NodeJS.Timeout | undefined
  const tired = new Promise<'failed'>((resolve) => {
    timer = setTimeout(() => resolve('failed'), millis)
  })
  const result = await Promise.race([
    run().then(
      () => 'passed' as const,
      () => 'failed' as const,
    ),
    tired,
  ])

  clearTimeout(timer)
  return result
}
