import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'

const script = path.resolve(import.meta.dirname, '../restore.sh')

/** Stands in for a cluster with three pods. It records the steps that matter, and fails the one that is named in FAILING. */
const kubectl = `#!/bin/sh
case "$*" in
  *eplicas}) echo 3; exit ;;
  *'copycat log'*) echo new-id; exit ;;
  *'copycat restore'*) step="verify $3" ;;
  *'mv -v'*) step="move $2" ;;
  'set env'*) shift 4; step="set $*" ;;
  'delete pod'*) step='replace pods' ;;
  *) exit ;;
esac

echo "$step" >> steps
test "$step" != "$FAILING"
`

function runScript(argument: string, failing = ''): { status: number | null; steps: string[] } {
  const cwd = mkdtempSync(path.join(tmpdir(), 'copycat-restore-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(path.join(cwd, 'kubectl'), kubectl, { mode: 0o755 })
  writeFileSync(path.join(cwd, 'monday.backup'), '')
  writeFileSync(path.join(cwd, 'steps'), '')

  const env = { PATH: `${cwd}:${process.env['PATH']}`, FAILING: failing }
  const { status } = spawnSync(script, ['shop', argument], { cwd, env, timeout: 20_000 })

  const steps = readFileSync(path.join(cwd, 'steps'), 'utf8').split('\n').filter(Boolean)
  return { status, steps }
}

describe.skipIf(process.platform === 'win32')('restore.sh', () => {
  const steps = [
    'replace pods',
    ...['verify shop-0', 'verify shop-1', 'verify shop-2'],
    'set COPYCAT_RESTORE=/data/restore.backup COPYCAT_CLUSTER_ID= COPYCAT_JOIN- COPYCAT_BOOTSTRAP-',
    ...['move shop-0', 'move shop-1', 'move shop-2'],
    'replace pods',
    'set COPYCAT_RESTORE- COPYCAT_CLUSTER_ID=new-id',
  ]

  it('verifies every copy before it moves any data, and ends by setting the new cluster id', () => {
    expect(runScript('monday.backup')).toEqual({ status: 0, steps })
  })

  it.each(['verify shop-0', 'verify shop-2', 'move shop-1'])('goes no further if the step "%s" fails', (step) => {
    const untilFailure = steps.slice(0, steps.indexOf(step) + 1)

    expect(runScript('monday.backup', step)).toEqual({ status: 1, steps: untilFailure })
  })

  it.each(['missing.backup', '--start'])('leaves running members alone when it is given %s', (argument) => {
    expect(runScript(argument)).toEqual({ status: 1, steps: [] })
  })
})
