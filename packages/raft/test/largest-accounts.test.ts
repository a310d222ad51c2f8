import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { largestAccounts } from '../src/admin/largest-accounts.ts'

const context = { nextTurn: (task: () => void) => queueMicrotask(task) }

it('pages through all accounts with the prefix, by size and then by path', async () => {
  const account = fc.record({ path: fc.stringMatching(/^[ab]{1,5}$/), sizeBytes: fc.nat(4) })
  const accounts = fc.uniqueArray(account, { selector: ({ path }) => path, maxLength: 40, size: 'max' })

  await fc.assert(
    fc.asyncProperty(accounts, fc.constantFrom('', 'a'), fc.integer({ min: 1, max: 5 }), async (all, prefix, limit) => {
      const listed: typeof all = []
      for (;;) {
        const page = await largestAccounts(all, { prefix, after: listed.at(-1), limit }, context)
        listed.push(...page)
        if (page.length < limit) break
      }

      const byPath = all.filter(({ path }) => path.startsWith(prefix)).sort((one, other) => (one.path < other.path ? -1 : 1))
      expect(listed).toEqual(byPath.sort((one, other) => other.sizeBytes - one.sizeBytes))
    }),
  )
})

it('lets other work run while it reads many accounts', async () => {
  const accounts = Array.from({ length: 80_000 }, (_, at) => ({ path: `/${at}`, sizeBytes: at }))
  let turns = 0
  const nextTurn = (task: () => void): void => {
    turns += 1
    queueMicrotask(task)
  }

  const page = await largestAccounts(accounts, { prefix: '', after: undefined, limit: 1 }, { nextTurn })

  expect({ page, turns }).toEqual({ page: [{ path: '/79999', sizeBytes: 79_999 }], turns: 4 })
})
