import { cpSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { DistributedMap } from '@copycat/resources-collections'
import { expect, it } from 'vitest'
import type { CopycatInstance } from '../src/index.ts'
import { Box, boxes, membersOf } from './boxes.ts'

const holdings = ['nothing', 'a lone founder', 'a member of three', 'a removed member'] as const

/**
 * What each start does with each of the {@link holdings}. A box that opens has the data of its `own` cluster, of the `other` one,
 * of the `backup`, or a `new`, empty one. It `waits` if it needs `copycat init`.
 * Otherwise the cell has the code of its error, or the option that the error names.
 * A lone founder's token names its old address. The two tokens are values of one option, so they make no pair.
 */
// prettier-ignore
const outcomes = {
  'no setting':            ['waits',      'own',      'own',      'REMOVED'],
  'bootstrap':             ['new',        'own',      'own',      'REMOVED'],
  'token':                 ['own',        'own',      'own',      'REMOVED'],
  'foreign':               ['other',      'IDENTITY', 'IDENTITY', 'IDENTITY'],
  'restore':               ['waits',      'own',      'own',      'REMOVED'],
  'address':               ['waits',      'own',      'address?', 'address?'],
  'bootstrap and token':   ['own',        'own',      'own',      'REMOVED'],
  'bootstrap and foreign': ['other',      'IDENTITY', 'IDENTITY', 'IDENTITY'],
  'bootstrap and restore': ['backup',     'own',      'own',      'REMOVED'],
  'bootstrap and address': ['new',        'own',      'address?', 'address?'],
  'token and restore':     ['restore?',   'own',      'own',      'REMOVED'],
  'token and address':     ['own',        'IDENTITY', 'address?', 'address?'],
  'foreign and restore':   ['restore?',   'IDENTITY', 'IDENTITY', 'IDENTITY'],
  'foreign and address':   ['other',      'IDENTITY', 'IDENTITY', 'IDENTITY'],
  'restore and address':   ['waits',      'own',      'address?', 'address?'],
}

type Options = NonNullable<Parameters<Box['open']>[0]>

async function write(copycat: CopycatInstance, value: string): Promise<void> {
  const map = await copycat.create('/data', DistributedMap)
  await map.set('key', `the data of ${value}`)
}

/** Whether the box's own log has the value. Reading it from the cluster would not show that. */
function holdsOwnData({ dataDir }: Box): boolean {
  const paths = readdirSync(join(dataDir, 'log')).map((name) => join(dataDir, 'log', name))
  return paths.some((path) => statSync(path).isFile() && readFileSync(path).includes('the data of own'))
}

async function outcomeOf(box: Box, options: Options): Promise<string> {
  try {
    await using copycat = await box.open({ ...options, openTimeout: 20_000, waitForCluster: false })
    for (let isOver = false; !copycat.isOpen && !isOver; await delay(20)) {
      const { isLive, problems } = await copycat.health()
      if (problems.some(({ message }) => message.includes('`copycat init` has not been run'))) return 'waits'
      isOver = !isLive
    }

    const map = await copycat.create('/data', DistributedMap<string, string>)
    return (await map.get('key'))?.replace('the data of ', '') ?? 'new'
  } catch (error) {
    const { code, option } = error as { code: string; option?: string }
    return option === undefined ? code.replace('COPYCAT_', '') : `${option}?`
  }
}

/** Returns a stopped box that holds this, while the rest of its cluster is running. */
async function prepare(holding: (typeof holdings)[number]): Promise<{ box: Box; token: string; founder: CopycatInstance }> {
  const [first, second, third] = await boxes(3)
  const founder = await first.open({ bootstrap: 'single' })
  await write(founder, 'own')
  const token = await founder.joinToken()
  if (holding === 'nothing') return { box: second, token, founder }
  if (holding === 'a lone founder') return founder.close().then(() => ({ box: first, token, founder }))

  await second.open({ join: token })
  const member = await third.open({ join: token })
  await expect.poll(() => membersOf(member), { timeout: 20_000 }).toBe('1 voter, 2 voter, 3 voter')

  if (holding === 'a removed member') await founder.server!.cluster.remove(3)
  await member.close()
  return { box: third, token, founder }
}

it.each(holdings)('a directory that holds %s has a stated outcome for each start', { timeout: 180_000 }, async (holding) => {
  const { box, token, founder } = await prepare(holding)
  const [otherBox, spare] = await boxes(2)
  const other = await otherBox.open({ bootstrap: 'single' })
  const restore = join(spare.dataDir, 'backup')

  await write(other, 'backup')
  await other.server!.cluster.backup(restore)
  await write(other, 'other')

  const settings: Record<string, Options> = {
    bootstrap: { bootstrap: 'single' },
    token: { join: token },
    foreign: { join: await other.joinToken() },
    restore: { restore },
    address: { address: spare.address },
  }

  for (const [start, row] of Object.entries(outcomes)) {
    // A start can fill an empty directory or move a founder, so those get a copy for each cell.
    const subject = holding === 'nothing' || holding === 'a lone founder' ? new Box(box.address) : box
    if (subject !== box) cpSync(box.dataDir, subject.dataDir, { recursive: true })

    const [one, two = ''] = start.split(' and ')
    const outcome = await outcomeOf(subject, { ...settings[one!], ...settings[two] })
    expect.soft(outcome, start).toBe(row[holdings.indexOf(holding)])

    if (holding !== 'nothing') {
      const kept = { hasData: holdsOwnData(subject), isQuarantined: readdirSync(subject.dataDir).includes('quarantine') }
      expect.soft(kept, start).toEqual({ hasData: true, isQuarantined: false })
    } else if (outcome === 'own' || outcome === 'other') {
      await { own: founder, other }[outcome].server!.cluster.remove(subject.file.memberId)
    }
    if (subject !== box) rmSync(subject.dataDir, { recursive: true })
  }
})
