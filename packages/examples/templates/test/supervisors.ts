import { readFileSync } from 'node:fs'
import path from 'node:path'
import { parse } from 'yaml'
import { manifestOf } from './manifest.ts'

/** The folder that users copy. */
export const template: string = path.resolve(import.meta.dirname, '../service')

type Variables = Readonly<Record<string, string>>

/** What a supervisor makes of its file, for one instance. */
export interface Start {
  readonly command: readonly string[]
  readonly variables: Variables
  /** The name at which the other instances reach it. */
  readonly host: string
  /** The name that its machine gives itself. */
  readonly hostname: string
  /** Where its lasting volume is mounted, and the name of that volume. */
  readonly volume: { readonly name: string; readonly path: string }
  /** Where its volume for backups is mounted. */
  readonly backupPath: string
  /** The port at which the supervisor expects HTTP. */
  readonly port: number
  /** Seconds between SIGTERM and SIGKILL. */
  readonly graceSeconds: number
}

interface ComposeService {
  readonly hostname: string
  readonly environment: Variables
  readonly ports: readonly [string]
  readonly volumes: readonly [string, string]
  readonly stop_grace_period: string
}

const read = (file: string): string => readFileSync(path.join(template, file), 'utf8')

/** @param lines finds the lists of `NAME=value` in the text. */
function variablesOf(text: string, lines: RegExp): Variables {
  const pairs = [...text.matchAll(lines)].flatMap(([, list]) => list!.split(' '))
  return Object.fromEntries(pairs.map((pair) => pair.split(/=(.*)/, 2) as [string, string]))
}

/** What follows an instruction of the Dockerfile. */
export const instruction = (name: string): string => new RegExp(`^${name} (.+)$`, 'm').exec(read('Dockerfile'))![1]!

/** The value of a setting in the systemd unit. */
export const unitSetting = (name: string): string | undefined =>
  new RegExp(`^${name}=(.+)$`, 'm').exec(read('shop@.service'))?.[1]

const image = {
  command: JSON.parse(instruction('CMD')) as string[],
  variables: variablesOf(read('Dockerfile'), /^ENV (?!PATH=)(.+)$/gm),
}

const secret = 'what the user has made with openssl'

function compose(id: number): Start {
  const text = read('compose.yaml')
    .replace(/\$\{COPYCAT_SECRET:\?.*\}/, secret)
    .replaceAll(/\$\{\w+:-\}/g, "''")
  const { services, volumes } = parse(text, { merge: true }) as { services: Record<string, ComposeService>; volumes: object }
  const [host, service] = Object.entries(services)[id - 1]!
  const [name, mount] = service.volumes[0].split(':') as [string, string]
  if (!(name in volumes)) throw new Error(`compose.yaml does not declare the volume ${name}`)

  return {
    command: image.command,
    variables: { ...image.variables, ...service.environment },
    host,
    hostname: service.hostname,
    volume: { name, path: mount },
    backupPath: service.volumes[1].split(':')[1]!,
    port: Number(service.ports[0].split(':').at(-1)),
    graceSeconds: Number.parseInt(service.stop_grace_period),
  }
}

function systemd(id: number): Start {
  const unit = read('shop@.service').replaceAll('%i', String(id)).replaceAll('%S', '/var/lib')
  const setting = (name: string): string => new RegExp(`^${name}=(.+)$`, 'm').exec(unit)![1]!
  const [data, backups] = setting('StateDirectory').split(' ') as [string, string]
  const file = { COPYCAT_MEMBERS: 'machine-{1..3}', COPYCAT_SECRET: secret }

  return {
    command: setting('ExecStart').replace('/opt/shop/', '').split(' '),
    variables: { ...variablesOf(unit, /^Environment=(.+)$/gm), ...file },
    host: `machine-${id}`,
    hostname: 'any-name',
    volume: { name: data, path: `/var/lib/${data}` },
    backupPath: `/var/lib/${backups}`,
    port: 8000,
    graceSeconds: Number(setting('TimeoutStopSec')),
  }
}

function kubernetes(id: number): Start {
  const { set, container } = manifestOf('service')
  const spec = set.spec!
  const pod = `${set.metadata!.name}-${id - 1}`

  const sources: Variables = { 'shop/members': secret }
  const own = container.env!.map(({ name, value, valueFrom: { secretKeyRef } = {} }): [string, string] => [
    name,
    value ?? sources[`${secretKeyRef?.name}/${secretKeyRef?.key}`]!,
  ])
  const [data, backups] = spec.volumeClaimTemplates!.map((claim) =>
    container.volumeMounts!.find(({ name }) => name === claim.metadata!.name)!,
  )

  return {
    command: image.command,
    variables: { ...image.variables, ...Object.fromEntries(own) },
    host: `${pod}.${spec.serviceName}`,
    hostname: pod,
    volume: { name: `${data!.name}-${pod}`, path: data!.mountPath },
    backupPath: backups!.mountPath,
    port: container.ports!.find(({ name }) => name === container.readinessProbe!.httpGet!.port)!.containerPort,
    graceSeconds: spec.template.spec!.terminationGracePeriodSeconds! - container.lifecycle!.preStop!.sleep!.seconds,
  }
}

/** The three instances that each file of the template starts, by the name of the file. */
export const starts: readonly (readonly [string, readonly Start[]])[] = [
  ['compose.yaml', [1, 2, 3].map(compose)],
  ['shop@.service', [1, 2, 3].map(systemd)],
  ['kubernetes.yaml', [1, 2, 3].map(kubernetes)],
]
