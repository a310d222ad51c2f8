import type { Mutant } from './mutant.ts'

const machine = 'resources-coordination/src/rate/token-state-machine.ts'
const file = 'resources-coordination/test/distributed-rate-limiter.test.ts'
const test = { file, title: 'lets no window see more than max' }

const requests = 'resources-coordination/src/rate/token-requests.ts'
const table = 'resources-coordination/src/rate/account-table.ts'
const machineTest = 'resources-coordination/test/token-state-machine.test.ts'
const floodTest = 'resources-coordination/test/floods-of-keys.test.ts'
const clusterTest = 'all/test/rate-limit.test.ts'

/** Bugs that let a rate limit allow too many calls, refuse honest ones, or fill the memory. */
export const rateLimits: readonly Mutant[] = [
  {
    name: 'tokens-return-early',
    bug: 'Tokens come back one window after the beginning of their block, although they may have been spent at its end.',
    caughtBy: [],
    test,
    edits: [{ file: machine, replace: 'backAtOf(time + life,', by: 'backAtOf(time,' }],
  },
  {
    name: 'old-tokens-spent-after-stall',
    bug: 'An instance relies on a timer to end its block, and spends old tokens after it has stood still.',
    caughtBy: [],
    test,
    edits: [{ file: 'resources-coordination/src/rate/key-tokens.ts', replace: 'now < block.grant.end && ', by: '' }],
  },
  {
    name: 'token-block-from-answer',
    bug: 'A block lasts from the arrival of its answer, which may be late.',
    caughtBy: [],
    test,
    edits: [
      {
        file: requests,
        replace: 'end: sentAt + life * usablePart',
        by: 'end: sentAt + roundTrip + life * usablePart',
      },
    ],
  },
  {
    name: 'token-block-too-long',
    bug: 'A block lasts a tenth of the window, so a steady caller below the limit is refused.',
    caughtBy: [],
    test: { file, title: 'never refuses an even pace' },
    edits: [
      { file: requests, replace: 'Math.min(Math.floor(options.duration / 100), maxUsualLife)', by: 'options.duration / 10' },
    ],
  },
  {
    name: 'limiter-keeps-all-keys',
    bug: 'The limiter keeps every key of a flood, until the cluster refuses to count calls.',
    caughtBy: [],
    test: { file: clusterTest, title: 'a flood of made-up keys' },
    edits: [{ file: machine, replace: '    this.evict(commit)\n    return response', by: '    return response' }],
  },
  {
    name: 'limiter-evicts-one-key',
    bug: 'Over quota, a request evicts at most one key, so long keys that replace short ones still grow the state.',
    caughtBy: [],
    test: { file: machineTest, title: 'does not grow' },
    edits: [{ file: machine, replace: '      count += 1\n', by: '      count += 1\n      break\n' }],
  },
  {
    name: 'limiter-evicts-by-first-grant',
    bug: 'Keys are evicted in the order of their first grants, so a key under attack is reset right after its last attempt.',
    caughtBy: [],
    test: { file: machineTest, title: 'forgets a key only after' },
    edits: [{ file: machine, replace: ' && limitOf(known) !== limit && expiryOf(slots) > backAt', by: '' }],
  },
  {
    name: 'limiter-forgets-evicted-keys',
    bug: 'An evicted key gets all its tokens back, so a flood resets the limit of an account under attack.',
    caughtBy: [],
    test: { file: floodTest, title: 'gives no key its tokens back' },
    edits: [{ file: machine, replace: 'if (this.hasCounters) this.moveToCounters(id, time)', by: '' }],
  },
  {
    name: 'small-limiter-loses-keys',
    bug: 'Over quota, even a limit with few keys loses them, so each new key resets another one.',
    caughtBy: [],
    test: { file: machineTest, title: 'evicts from the limit with most keys' },
    edits: [{ file: table, replace: 'minKeptKeys = 1_000', by: 'minKeptKeys = 0' }],
  },
  {
    name: 'limiter-times-out-before-reading',
    bug: 'After a pause of the process, the time-out fires before the responses that have arrived are read.',
    caughtBy: [],
    test: { file: clusterTest, title: 'a pause of the process' },
    edits: [
      {
        file: requests,
        replace: 'half, () => { timer = context.after(half, () => resolve(undefined)) }',
        by: '2 * half, () => resolve(undefined)',
      },
    ],
  },
  {
    name: 'limiter-takes-pause-for-outage',
    bug: 'A pause of the process that ends its session counts as an outage of the cluster.',
    caughtBy: [],
    test: { file: clusterTest, title: 'a pause of the process' },
    edits: [{ file: requests, replace: 'isRetry: boolean = false', by: 'isRetry: boolean = true' }],
  },
]
