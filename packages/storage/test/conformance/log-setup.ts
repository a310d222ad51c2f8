import type { LogIndex, Term } from '@copycat/utils'
import type { Block, LogPosition } from '@copycat/raft-types'
import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import type { Log } from '../../src/log/log.ts'
import type { SuiteCase } from '../../src/conformance/suite.ts'

/** The environment of one case of `testLog`: the log of one member, isolated from all others. */
export interface LogSetup {
  /** Opens the log: a new one at first, and later the one that was closed or cut off. */
  open(): Promise<Log>
  /**
   * Makes a snapshot durable that has the effects of all entries up to `position`. The suite calls it before `compact` and
   * `reset`, while the log is open. A log that knows no snapshots does nothing here.
   */
  snapshot(position: LogPosition): Promise<void>
  /**
   * Cuts the power of the machine: everything may be lost that was not synced. Required unless `powerCut` is in `unsupported`.
   */
  powerCut?(): Promise<void>
  /** Closes what is open, and releases everything. */
  dispose(): Promise<void>
}

/** Capabilities that a setup may lack. */
export type LogCapability = 'powerCut'

/** One case of `testLog`. */
export type LogCase = SuiteCase<LogSetup, LogCapability>

/** A case that begins with an open, empty log. */
export function withLog(name: string, run: (log: Log, setup: LogSetup) => Promise<void>, needs?: LogCapability): LogCase {
  return { name, ...(needs === undefined ? {} : { needs }), run: async (setup) => run(await setup.open(), setup) }
}

/** A block of commands. Each entry has `size` bytes, which tell its index and term. */
export function blockOf(firstIndex: LogIndex, count: number, term: Term, size = 100): Block {
  const body = new Uint8Array(count * (4 + size))
  const view = new DataView(body.buffer)
  for (let at = 0; at < count; at++) {
    const start = at * (4 + size)
    view.setUint32(start, size, true)
    body.fill((firstIndex + at + 100 * term) % 251, start + 4, start + 4 + size)
  }

  return { kind: 'commands', firstIndex, count, term, time: 1_000 + firstIndex, body, bodyCrc: crc32(body) }
}

/** Appends blocks with these numbers of entries. */
export function append(log: Log, term: Term, counts: readonly number[], size?: number): void {
  for (const count of counts) log.append(blockOf(log.lastIndex + 1, count, term, size))
}

/** Waits until everything is durable. */
export function synced(log: Log): Promise<void> {
  return new Promise((resolve, reject) => {
    log.sync((error) => (error === undefined ? resolve() : reject(error)))
  })
}

/** Reads the entries from `fromIndex` through `throughIndex`, and checks that each is the one that {@link blockOf} made. */
export async function checkEntries(log: Log, fromIndex: LogIndex, throughIndex: LogIndex, size = 100): Promise<void> {
  for (let next = fromIndex; next <= throughIndex;) {
    const blocks = await log.read(next, 2_000, throughIndex)
    assert.ok(blocks.length > 0, `entry ${next} is missing`)

    for (const block of blocks) {
      const { firstIndex, count, term, body, bodyCrc } = block
      assert.equal(firstIndex, next)
      assert.equal(term, log.term(firstIndex))

      const expected = blockOf(firstIndex, count, term, size)
      assert.ok(Buffer.from(body).equals(expected.body), `entries ${firstIndex} to ${firstIndex + count - 1} are others`)
      assert.equal(bodyCrc, expected.bodyCrc)

      next += count
    }
    assert.ok(next <= throughIndex + 1)
  }
}
