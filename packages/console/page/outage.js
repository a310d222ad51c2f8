/** @import { Content, State } from './types.ts' */
import { h } from './elements.js'
import { counted } from './format.js'

const list = new Intl.ListFormat('en-GB')

const runbookLink = () => h('a', { href: 'lost-majority.html', target: '_blank' }, 'Runbook: Lost majority')

/**
 * What every view must say first, because nothing works until somebody acts on it.
 * @param {State} state
 * @returns {{ label: string, text: string, remedy?: Content } | undefined}
 */
export function outageOf({ cluster: { latest: cluster }, isDisconnected }) {
  if (cluster === undefined || isDisconnected) return undefined
  if (!cluster.isAnswering) return { label: 'No answer', text: 'No member is responding' }

  const { awaitsInit, lostData, lostMajority } = cluster
  if (awaitsInit) return { label: 'No cluster', text: 'The members that respond have no data', remedy: initAdvice() }

  if (lostData?.isCertain) {
    const text = `The cluster has lost its majority: ${lackOfData(lostData.members)}`
    const advice = 'Your data may still be there. Check that their volumes are mounted, and keep every data directory. '
    return { label: 'No majority', text, remedy: [advice, runbookLink()] }
  }

  if (lostMajority === undefined) return undefined

  const { online, voters, empty } = lostMajority
  const needed = Math.floor(voters / 2) + 1
  const shortage = `it needs ${needed} of ${counted(voters, 'voter')}, but has ${online}`
  const text = `The cluster has lost its majority: ${shortage}${empty.length === 0 ? '' : `, and ${lackOfData(empty)}`}`
  return { label: 'No majority', text, remedy: ['Restart the missing members with their directories. ', runbookLink()] }
}

/** @param {readonly number[]} ids */
function lackOfData(ids) {
  return ids.length === 1 ? `member ${ids[0]} has no data` : `members ${list.format(ids.map(String))} have no data`
}

function initAdvice() {
  return [
    'If this is a new cluster, start all members and run ',
    h('code', {}, 'copycat init'),
    ' once. ',
    h('strong', {}, "If it has ever had data, don't run it"),
    ', because it would create an empty cluster. Check that the volumes are mounted instead. ',
    runbookLink(),
  ]
}
