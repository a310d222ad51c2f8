import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import { addToGolden, replayAdvice, updatesGolden } from '@copycat-tooling/vitest-config/golden'
import type { ResourceType } from '@copycat/core'
import { capabilitiesOf } from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import { capabilitiesAt, copycatCode, hashFormat } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import type { StoredEntry } from './checked-in-log.ts'
import { ObservedMember } from './observed-member.ts'
import { Recorder, type Recording } from './recorder.ts'

export { Recorder }

/** A recording of more than this many bytes takes half a second or more to replay. */
const maxLightBytes = 40_000

/** Writes a log. It only runs in order to add a recording, so editing it does not affect those that exist. */
export type Scenario = (log: Recorder) => void | Promise<void>

/** The numbers from 0 up to, but not including, `length`. */
export function range(length: number): number[] {
  return Array.from({ length }, (_, number) => number)
}

/**
 * Replays the recordings in `golden/replays/NAME` beside the test. There is one for each combination of revisions and hash format
 * that the types have had, and `UPDATE_GOLDEN=1` adds the one for the current code.
 * @param test `import.meta.url` of the test.
 * @param name ends in `-limits` if the log is slow to replay although it compresses well.
 * @param firstRevision the revision at which the log begins, if that is not the newest.
 */
export function describeReplay(
  test: string,
  name: string,
  types: readonly ResourceType[],
  scenario: Scenario,
  firstRevision?: number,
): void {
  const folder = new URL(`golden/replays/${name}/`, test)
  const revisions = Array.from(capabilitiesOf(new ResourceManager(types)).values(), ({ revision }) => revision)
  const current = new URL(`revisions-${revisions.join('-')}.hash-${hashFormat}.json.br`, folder)
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.json.br')) : []

  describe(`the log '${name}'`, () => {
    it('is recorded at the current revisions', { timeout: 120_000 }, async () => {
      if (updatesGolden && !existsSync(current)) await record(current, new Recorder(types, firstRevision), scenario)

      expect(existsSync(current), 'Add the recording with `UPDATE_GOLDEN=1 pnpm test`, and keep the older ones').toBe(true)
    })

    for (const file of files) {
      const url = new URL(file, folder)
      const isHeavy = name.endsWith('-limits') || statSync(url).size > maxLightBytes
      const tags = isHeavy ? ['heavy'] : []

      it(`has the same effects as in ${file}`, { tags }, () => replayFromStart(readRecording(url), types))

      it(`continues from the snapshots in ${file}`, { tags: ['heavy'] }, () => replayFromSnapshots(readRecording(url), types))
    }
  })
}

/** The revision of Copycat itself in each release that has a file in `golden/operations`. */
const releasedRevisions: Readonly<Record<string, number>> = {
  '0.11.3.json': 1,
  '0.12.0.json': 2,
  '0.13.0.json': 3,
  '0.14.0.json': 4,
}

/** The revision of each resource type in a release, and the names of its operations. */
type ReleasedOperations = Record<string, { readonly revision: number; readonly operations: string[] }>

/**
 * Checks that a cluster can use no new operation until it switches to a new revision, so that it can be rolled back until then.
 * `golden/operations` has a file for each set of operations that was released, named after the last release that had it.
 * @param test `import.meta.url` of the test.
 */
export function describeReleasedOperations(test: string, types: readonly ResourceType[]): void {
  const folder = new URL('golden/operations/', test)
  const { version } = JSON.parse(readFileSync(new URL('../package.json', test), 'utf8')) as { version: string }
  const current = new URL(`${version}.json`, folder)
  const { capabilities } = new ResourceManager(types)
  const namesAt = (type: string, revision: number): string[] =>
    [...capabilitiesAt(revision, capabilities.get(type)!).operations.keys()].sort()

  if (updatesGolden && !existsSync(current)) {
    const released = Array.from(capabilities, ([type, { revision }]) => [type, { revision, operations: namesAt(type, revision) }])
    addToGolden(current, Object.fromEntries(released))

    for (const name of readdirSync(folder).filter((file) => file !== `${version}.json`)) {
      const earlier = new URL(name, folder)
      if (readFileSync(earlier).equals(readFileSync(current))) rmSync(earlier)
    }
  }

  describe('the operations', () => {
    it('of this release are recorded', () => {
      expect(existsSync(current), 'Run `pnpm update-golden` at the root').toBe(true)
    })

    it.each(readdirSync(folder))('are those in %s until the cluster switches to a later revision', (file) => {
      const released = JSON.parse(readFileSync(new URL(file, folder), 'utf8')) as ReleasedOperations

      const shared = releasedRevisions[file]!
      expect(shared, 'Add this release to `releasedRevisions`').toBeDefined()

      for (const [type, { revision, operations }] of Object.entries(released)) {
        expect([...capabilities.keys()], 'Logs name the type of a resource, so restore its released name').toContain(type)

        // A built-in type gets the revisions that Copycat has switched to at once, also those that it has skipped.
        const advice =
          `A change to '${type}' needs a revision above ${shared}, or it prevents a rollback. Released operations must stay as `
          + 'they are. See "Adding a revision" in CONTRIBUTING.md'
        const newest = capabilities.get(type)!.revision
        expect(namesAt(type, shared), advice).toEqual(operations)
        expect(newest === revision || newest > shared, advice).toBe(true)
        expect(newest, `'${type}' is ahead of the revision of Copycat`).toBeLessThanOrEqual(copycatCode.revision)
      }
    })
  })
}

async function record(file: URL, recorder: Recorder, scenario: Scenario): Promise<void> {
  await scenario(recorder)
  recorder.takeSnapshot()

  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 }
  mkdirSync(new URL('.', file), { recursive: true })
  writeFileSync(file, brotliCompressSync(JSON.stringify(recorder.recording), { params }), { flag: 'wx' })
}

function readRecording(file: URL): Recording {
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Recording
}

function replayFromStart(recording: Recording, types: readonly ResourceType[]): void {
  const member = new ObservedMember(types)
  // Two snapshots of one state may be cut into different chunks, until the same code has written both.
  const rewrite = (snapshot: string[]): string[] => new ObservedMember(types, snapshot).takeSnapshot()

  forEachEntry(recording, (index) => {
    applyAndCompare(member, recording, index)

    // The hash only samples long values, so compare the whole state too. Snapshots contain hashes, though.
    const recorded = recording.snapshots[index]
    if (recorded === undefined || recording.hashFormat !== hashFormat) return

    const own = member.takeSnapshot()
    const isSame = isDeepStrictEqual(own, recorded) || isDeepStrictEqual(rewrite(own), rewrite(recorded))
    if (!isSame) throw new Error('a snapshot has different contents')
  })
}

function replayFromSnapshots(recording: Recording, types: readonly ResourceType[]): void {
  let member = new ObservedMember(types)

  forEachEntry(recording, (index) => {
    applyAndCompare(member, recording, index)

    const snapshot = recording.snapshots[index]
    if (snapshot !== undefined) member = new ObservedMember(types, snapshot)
  })
}

function applyAndCompare(member: ObservedMember, recording: Recording, index: number): void {
  const own = member.apply(recording.entries[index - 1]!)
  const recorded = recording.observations[index - 1]!

  if (recording.hashFormat === hashFormat && own.hash !== recorded.hash) throw new Error('the state has a different hash')
  if (own.effects !== recorded.effects) throw new Error('the result, the events, the timers or the use of a quota differ')
}

/** Calls `check` with each log index, and adds the entry and our advice to its error. */
function forEachEntry({ entries }: Recording, check: (index: number) => void): void {
  for (let index = 1; index <= entries.length; index++) {
    try {
      check(index)
    } catch (cause) {
      const place = `entry ${index} (${describeEntry(entries[index - 1]!)})`
      throw new Error(`After ${place}, ${(cause as Error).message}. ${replayAdvice}`, { cause })
    }
  }
}

/** The kind of an entry and, for a command, its first word, which is usually the name of the operation. */
function describeEntry(entry: StoredEntry): string {
  const [kind, , body] = entry.split(' ') as [string, string, string]
  const word = /[a-z]{3,20}/i.exec(atob(body))?.[0]
  return kind === 'commands' && word !== undefined ? `command ${word}` : kind
}
