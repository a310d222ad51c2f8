import path from 'node:path'
import type { JobInfo } from '@copycat/all'
import type { MemberReportResult } from '@copycat/client'
import { findDuplicates, type Index, type Verdict } from './check.ts'

const barWidth = 30

/** The members and the progress, for the live view. */
export function formatProgress(members: readonly MemberReportResult[], finished: number, total: number): string[] {
  const rows = members.map(({ report }, at) => {
    if (report === undefined) return `  instance ${at + 1}  is down`

    const { memberId, state, term, lastApplied } = report
    return `  instance ${memberId}  ${state.padEnd(9)}  term ${term}  ${lastApplied} log entries`
  })

  const bar = '#'.repeat(Math.min(finished / total, 1) * barWidth).padEnd(barWidth, '.')
  return ['', ...rows, `  [${bar}]  ${finished} of ${total} files`]
}

interface Summary {
  readonly folder: string
  readonly maxDuplicates: number
  readonly index: Index
  readonly verdict: Verdict
  readonly failedJobs: readonly JobInfo<string, void>[]
  readonly takenOver: number
  readonly leaderlessMillis: number
}

export function formatSummary(summary: Summary): string {
  const { folder, maxDuplicates, index, verdict, failedJobs, takenOver, leaderlessMillis } = summary
  const nameOf = (file: unknown): string => path.relative(folder, String(file))
  const duplicates = findDuplicates(index).map((group) => group.map(nameOf).join(' = '))
  const failures = failedJobs.map(({ data, error }) => `${nameOf(data)}: ${error?.message}`)

  const figures = {
    'files indexed': index.hashes.size,
    'failed jobs': failedJobs.length,
    lost: verdict.lost.length,
    'counted twice': verdict.countedTwice,
    ...(verdict.notCounted > 0 && { 'not counted': verdict.notCounted }),
    ...(index.partialWrites !== 0 && { 'partial writes seen': index.partialWrites }),
    'jobs taken over': takenOver > 0 ? takenOver : '0 (the leader was running none when it was killed)',
    'time without a leader': `${Math.round(leaderlessMillis)} ms`,
  }

  return [
    ...(duplicates.length === 0 ? ['', 'No two files have the same content.'] : []),
    ...formatList('Groups of files with the same content', duplicates, maxDuplicates),
    ...formatList('Failed jobs', failures),
    ...formatList('Files that are missing from the index, or lack their SHA-256 hash', verdict.lost.map(nameOf)),
    '',
    ...Object.entries(figures).map(([name, figure]) => `${name.padEnd(23)}${figure}`),
    '',
    verdict.isCorrect ? 'PASSED: the index matches the files.' : 'FAILED: not every file was stored and counted in one step.',
  ].join('\n')
}

function formatList(title: string, items: readonly string[], max = 10): string[] {
  if (items.length === 0) return []

  const shown = items.length <= max ? items : [...items.slice(0, max), `and ${items.length - max} more`]
  return ['', `${title} (${items.length}):`, ...shown.map((item) => `  ${item}`)]
}
