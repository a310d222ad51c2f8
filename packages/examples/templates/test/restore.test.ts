// @module-tag heavy
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'

/** Stands in for a cluster with three pods, for somebody who may not read nodes. It records the steps that matter. */
const kubectl = `#!/bin/sh
read -r now < clock
step() {
  echo "$1" >> steps
  if [ "$1" = "$INTERRUPTED" ]; then kill -INT $PPID; fi
  test "$1" != "$FAILING"
}
refuse() { echo "$1" >&2; exit 1; }
is_dead() { [ "$1" = "$DEAD" ] && { [ -z "$DIES_AFTER" ] || grep -q "$DIES_AFTER" steps; }; }
is_unscheduled() { [ "$1" = "$UNSCHEDULABLE" ] || [ "$now" -lt "\${SCHEDULED_AT:-0}" ]; }

case "$*" in
  auth*) test -z "$NO_LOGS" ;;
  'get node'*) test -n "$CORDONED" && echo true ;;
  'get pods'*'hash!='*) ;;
  'get pods'*) echo shop-0=True; [ "$now" -gt 0 ] || echo shop-1=False ;;
  *updatedReplicas*) [ "$now" -lt 10 ] || echo 3/3 ;;
  *availableReplicas}) echo 2 ;;
  *minReadySeconds}) echo 30 ;;
  *replicas}) echo 3 ;;
  *.env}) printf %s "$VARIABLES" ;;
  'get statefulset'*COPYCAT_RESTORE*) if [ -e restoring ]; then echo /data/restore.backup; fi ;;
  'get statefulset'*initContainers*) if [ -e stopped-template ]; then echo restore; fi ;;
  'get pod'*initContainers*) if [ -e "stopped-$3" ]; then echo restore; fi ;;
  *nodeName}) is_unscheduled "$3" || echo "node-of-$3" ;;
  *Unschedulable*) if [ "$3" = "$UNSCHEDULABLE" ]; then echo '0/3 nodes are available'; fi ;;
  *PodScheduled*) if [ "$now" -lt "\${TERMINATED_AT:-0}" ]; then echo time/True; else is_unscheduled "$3" || echo /True; fi ;;
  *'"Ready"'*) [ -e "stopped-$3" ] || echo True ;;
  *claimName}) echo "data-$3 backups-$3" ;;
  *--no-headers) echo "$3 0/1 Pending" ;;
  logs*)
    if is_dead "$2"; then refuse 'Error from server: no route to host'; fi
    if [ "$2" = "$ORPHANED" ]; then refuse "Error from server (NotFound): pods \\"node-of-$2\\" not found"; fi
    if [ "$now" -lt "\${TERMINATED_AT:-0}" ]; then refuse "Error from server (NotFound): pods \\"$2\\" not found"; fi
    if [ -n "$CRASHING" ] || [ -e "stopped-$2" ]; then refuse 'Error from server (BadRequest): waiting to start'; fi ;;
  *verify.backup*)
    if [ -n "$CRASHING" ] || [ -e "stopped-$3" ]; then refuse 'container not found'; fi
    step "verify in running $3"
    sh -c "$(echo "$9" | sed s,/tmp/,,g)" "\${10}" "\${11}" ;;
  *'copycat restore'*) step "verify $3" ;;
  *'args[*]}') echo "$ARGUMENTS" ;;
  *'copycat init'*) shift 6; step "$*" ;;
  *'copycat log'*) echo new-id ;;
  *'mv -v'*) step "move $2" ;;
  'set env'*RESTORE=*) touch restoring; shift 4; step "set $*" ;;
  'set env'*) rm restoring; shift 4; step "set $*" ;;
  patch*'"delete"'*) rm stopped-template; step 'release template' ;;
  patch*) printf %s "$5" > stopped-template ;;
  'delete pod --selector'*) touch stopped-shop-0 stopped-shop-1 stopped-shop-2; step 'stop pods' ;;
  'delete pod'*) rm "stopped-$3"; step "start $3" ;;
esac
`

/** The scripts run on a clock that only `sleep` advances. A script that would wait for ever exits with 99. */
const programs = {
  kubectl,
  copycat: '#!/bin/sh\nexit "${VERIFY_EXIT:-0}"',
  // Like that of Busybox, it has no option -f.
  seq: '#!/bin/sh\n[ "$*" = "0 2" ] && printf "0\\n1\\n2\\n"',
  date: '#!/bin/sh\ncat clock',
  sleep: '#!/bin/sh\nread -r now < clock; echo $((now + $1)) > clock; [ "$now" -lt 120 ] || exit 99',
}

/** What is wrong during one run, as variables for the stand-ins. */
type Faults = Readonly<Record<string, string>>

interface Run {
  readonly status: number | null
  readonly steps: readonly string[]
  readonly output: string
  readonly seconds: number
  /** The patch that has stopped the members, while it is in effect. */
  readonly patch: string | undefined
}

/** @returns a function that runs the script. The cluster keeps its state from one run to the next. */
function createCluster(script = 'restore.sh'): (argument: string, faults?: Faults) => Run {
  const cwd = mkdtempSync(path.join(tmpdir(), 'copycat-restore-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  for (const [name, text] of Object.entries(programs)) writeFileSync(path.join(cwd, name), text, { mode: 0o755 })
  writeFileSync(path.join(cwd, 'monday.backup'), '')

  return (argument, faults = {}) => {
    writeFileSync(path.join(cwd, 'steps'), '')
    writeFileSync(path.join(cwd, 'clock'), '0\n')

    const env = { PATH: `${cwd}:${process.env['PATH']}`, ...faults }
    const file = path.resolve(import.meta.dirname, '..', script)
    const { status, stdout, stderr } = spawnSync(file, ['shop', argument], { cwd, env, encoding: 'utf8', timeout: 50_000 })

    const steps = readFileSync(path.join(cwd, 'steps'), 'utf8').split('\n').filter(Boolean)
    const seconds = Number(readFileSync(path.join(cwd, 'clock'), 'utf8'))
    const patchFile = path.join(cwd, 'stopped-template')
    const patch = existsSync(patchFile) ? readFileSync(patchFile, 'utf8') : undefined
    return { status, steps, output: stdout + stderr, seconds, patch }
  }
}

const restore = (faults: Faults = {}): Run => createCluster()('monday.backup', faults)

const options = { tags: ['posix'], timeout: 60_000 }
const startSteps = ['release template', 'start shop-0', 'start shop-1', 'start shop-2']
const steps = [
  'verify in running shop-0',
  'stop pods',
  ...['verify shop-0', 'verify shop-1', 'verify shop-2'],
  'set COPYCAT_RESTORE=/data/restore.backup COPYCAT_CLUSTER_ID- COPYCAT_JOIN-',
  ...['move shop-0', 'move shop-1', 'move shop-2'],
  ...startSteps,
  'init --restore',
  'set COPYCAT_RESTORE-',
]

describe('restore.sh', options, () => {
  it('verifies every copy before it moves any data, and then creates the cluster', () => {
    expect(restore()).toMatchObject({ status: 0, steps, output: expect.stringContaining('new-id') })
  })

  it("gives `copycat init` a standalone server's configuration file", () => {
    const run = restore({ ARGUMENTS: 'server --config /etc/copycat.json --probe-port 8080' })

    expect(run.steps).toContain('init --restore --config /etc/copycat.json')
  })

  it.each(['verify shop-0', 'verify shop-2', 'move shop-1', 'init --restore'])(
    'goes no further if the step "%s" fails',
    (step) => {
      const untilFailure = steps.slice(0, steps.indexOf(step) + 1)

      expect(restore({ FAILING: step })).toMatchObject({ status: 1, steps: untilFailure })
    },
  )

  it('leaves the members running if the file is missing', () => {
    expect(createCluster()('missing.backup')).toMatchObject({ status: 1, steps: [] })
  })

  it('leaves the members running if one of them rejects the file', () => {
    expect(restore({ VERIFY_EXIT: '1' })).toMatchObject({ status: 1, steps: ['verify in running shop-0'] })
  })

  it('does not take a verification that was killed for a damaged file, or repeat it in another running member', () => {
    expect(restore({ VERIFY_EXIT: '137' })).toMatchObject({ status: 0, steps })
  })

  it('restores into members that all crash', () => {
    expect(restore({ CRASHING: 'yes' })).toMatchObject({ status: 0, steps: steps.slice(1) })
  })

  it('copies a variable with a newline and a backslash into its own container', () => {
    const env = [{ name: 'BANNER', value: 'one\ntwo \\ three \\c' }]

    const { status, patch } = createCluster()('--stop', { VARIABLES: JSON.stringify(env) })

    expect(status).toBe(0)
    expect(JSON.parse(patch!)).toMatchObject({ spec: { template: { spec: { initContainers: [{ env }] } } } })
  })

  it('warns after Ctrl+C that another run would restore again', () => {
    const run = restore({ INTERRUPTED: 'init --restore' })

    expect(run).toMatchObject({ status: 130, steps: steps.slice(0, -1) })
    expect(run.output).toContain('This restores the file again')
  })
})

describe("restore.sh's check of the nodes", options, () => {
  it.each([
    ['monday.backup', 'DEAD'],
    ['monday.backup', 'ORPHANED'],
    ['monday.backup', 'UNSCHEDULABLE'],
    ['--stop', 'DEAD'],
  ])('rejects %s within a minute, and stops nothing, if a pod is %s', (argument, fault) => {
    const run = createCluster()(argument, { [fault]: 'shop-1' })

    expect(run).toMatchObject({ status: 1, steps: [] })
    expect(run.seconds).toBeLessThan(60)
    expect(run.output).toContain('kubectl delete pvc data-shop-1 backups-shop-1')
    expect(run.output).not.toMatch(/shop-[02]/)
  })

  it('stops nothing if a node dies while the file is being verified', () => {
    expect(restore({ DEAD: 'shop-1', DIES_AFTER: 'verify in running' })).toMatchObject({ status: 1, steps: steps.slice(0, 1) })
  })

  it.each([
    ['CORDONED', 'kubectl uncordon node-of-shop-0'],
    ['NO_LOGS', 'the right to read the logs'],
  ])('stops nothing in the case %s, and says what to do', (fault, advice) => {
    const run = restore({ [fault]: 'yes' })

    expect(run).toMatchObject({ status: 1, steps: [] })
    expect(run.output).toContain(advice)
  })

  it.each(['SCHEDULED_AT', 'TERMINATED_AT'])('waits for pods that are %s 45 seconds, and says so', (event) => {
    const run = restore({ [event]: '45' })

    expect(run).toMatchObject({ status: 0, steps, seconds: 45 })
    expect(run.output).toContain('Waiting for shop-2 to have a working node: its status is Pending')
  })

  it('gives up if a node dies after the check, and --start then starts the other members', () => {
    const run = createCluster()

    const restoring = run('monday.backup', { DEAD: 'shop-1', DIES_AFTER: 'stop pods' })
    expect(restoring).toMatchObject({ status: 1, steps: steps.slice(0, 2) })
    expect(restoring.output).toContain('shop --start')

    expect(run('--start', { DEAD: 'shop-1' })).toMatchObject({ status: 1, steps: startSteps })
  })
})

describe('restore.sh --start', options, () => {
  it('leaves running members alone', () => {
    expect(createCluster()('--start')).toMatchObject({ status: 0, steps: [] })
  })

  it.each(['release template', 'start shop-1'])('continues where it was interrupted, after the step "%s"', (step) => {
    const run = createCluster()
    run('--stop')
    run('--start', { INTERRUPTED: step })

    expect(run('--start')).toMatchObject({ status: 0, steps: startSteps.slice(startSteps.indexOf(step) + 1) })
  })

  it('is rejected until an interrupted restore has been finished', () => {
    const run = createCluster()
    run('monday.backup', { INTERRUPTED: 'move shop-0' })

    const starting = run('--start')
    expect(starting).toMatchObject({ status: 1, steps: [] })
    expect(starting.output).toMatch(/finish it with.*To go back/s)

    expect(run('monday.backup')).toMatchObject({ status: 0, steps: steps.slice(1) })
  })

  it('starts the members of a restore that completed after it was interrupted', () => {
    const run = createCluster()
    run('monday.backup', { INTERRUPTED: 'init --restore' })

    expect(run('--stop')).toMatchObject({ status: 0, steps: [steps.at(-1), 'stop pods'] })
    expect(run('--start')).toMatchObject({ status: 0, steps: startSteps })
  })

  it('is not recommended while it would be rejected', () => {
    const run = createCluster()
    run('monday.backup', { INTERRUPTED: 'move shop-0' })

    const { output } = run('monday.backup', { FAILING: 'verify shop-0' })

    expect(output).toContain('is unfinished')
    expect(output).not.toContain('--start')
  })
})

describe('rollout.sh', options, () => {
  it('says what it is waiting for', () => {
    const { status, output } = createCluster('rollout.sh')('')

    expect(status).toBe(0)
    expect(output).toContain('Waiting for these to be ready: shop-1\n')
    expect(output).toContain('Waiting until all have been ready for 30 seconds')
  })
})
