import { existsSync } from 'node:fs'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { type PeerName, peers } from '../systems/peers.ts'
import { maxWarmUpFigures } from '../warm-up.ts'
import { largeValueLines, lines, slowDiskLines, workflowLines } from './lines.ts'

export const usage: string = `pnpm compare [options]
  --lines TEXT    only the lines whose title contains TEXT (or one of several texts, separated by commas); the tables are selected
                  by 'latency', 'syncs' (slow disks), '10 kB' (large values) and 'workflow'
  --except TEXT   not the lines whose title contains TEXT (or one of several texts)
  --peers NAMES   only these beside Copycat, or 'none': ${Object.keys(peers).join(',')}
  --against DIR   also measure the Copycat of another checkout, which must be installed and built
  --figures N     take N figures of each line instead of 5, or of 3 for the slow ones
  --warm-up N     end the warm-up of each line after N figures, even if they aren't steady yet (${maxWarmUpFigures})
  --plot FILE     also write a plot of the latencies as SVG
  --quick         one figure of each, a short warm-up, and few jobs
DIR and FILE are relative to the repository's root.`

/** What the command line asks for. */
export interface Options {
  /** Whether the line with this title is measured. */
  isChosen(title: string): boolean
  readonly peers: readonly PeerName[]
  /** Absolute, as `plot` is. */
  readonly against: string | undefined
  /** Undefined leaves it to each line. */
  readonly figures: number | undefined
  readonly warmUpFigures: number
  readonly plot: string | undefined
  readonly isQuick: boolean
}

export const root: string = path.resolve(import.meta.dirname, '../../../..')

/** @throws {Error} if an option is wrong. */
export function parseOptions(args: readonly string[]): Options {
  const text = { type: 'string' } as const
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== '--'),
    options: {
      lines: text,
      except: text,
      peers: text,
      against: text,
      figures: text,
      'warm-up': text,
      plot: text,
      quick: { type: 'boolean' },
    },
  })

  const contains = (title: string, parts: string | undefined): boolean | undefined =>
    parts?.split(',').some((part) => title.includes(part))
  const isChosen = (title: string): boolean => contains(title, values.lines) !== false && contains(title, values.except) !== true
  const titles = [lines, slowDiskLines, largeValueLines, workflowLines].flat().map(({ title }) => title)
  if (![...titles, 'latency'].some(isChosen)) throw new Error('these options leave no line of the tables')

  const [against, plot] = [values.against, values.plot].map((file) => (file === undefined ? undefined : path.resolve(root, file)))
  if (against !== undefined && !existsSync(path.join(against, 'packages/core/dist')))
    throw new Error(`${against} is no built checkout of Copycat`)
  if (against !== undefined && plot !== undefined) throw new Error('the plot has no room for a second checkout')

  const isQuick = values.quick ?? false
  const figures = countOf('figures', values.figures) ?? (isQuick ? 1 : undefined)
  const warmUpFigures = countOf('warm-up', values['warm-up']) ?? (isQuick ? 1 : maxWarmUpFigures)
  return { isChosen, peers: peersOf(values.peers), against, figures, warmUpFigures, plot, isQuick }
}

function countOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} must be a positive integer, not '${text}'`)
  return Number(text)
}

function peersOf(text: string | undefined): PeerName[] {
  const names = text === 'none' ? [] : (text?.split(',') ?? Object.keys(peers))
  const unknown = names.find((name) => !Object.hasOwn(peers, name))
  if (unknown !== undefined) throw new Error(`there is no peer named '${unknown}'`)
  return names as PeerName[]
}
