import { readFileSync } from 'node:fs'
import path from 'node:path'
import { placementOf, readSettings } from '@copycat/open/internal'
import { Deployment, StatefulSet } from 'kubernetes-models/apps/v1'
import { PodDisruptionBudget } from 'kubernetes-models/policy/v1'
import { ConfigMap, type IContainer, Service } from 'kubernetes-models/v1'
import { parseAllDocuments } from 'yaml'

/** The objects of a `kubernetes.yaml`. */
export interface Manifest {
  readonly service: Service
  readonly budget: PodDisruptionBudget
  readonly set: StatefulSet
  readonly container: IContainer
  /** The fourth object, whose kind depends on the template. */
  readonly fourth: never
  /** The Deployment of clients, which only the service has. */
  readonly clients: Deployment | undefined
}

export function manifestOf(template: 'cluster' | 'service'): Manifest {
  const text = readFileSync(path.join(import.meta.dirname, '..', template, 'kubernetes.yaml'), 'utf8')
  const documents = parseAllDocuments(text).map((document) => document.toJS() as never)
  const members = new StatefulSet(documents[2])
  return {
    service: new Service(documents[0]),
    budget: new PodDisruptionBudget(documents[1]),
    set: members,
    container: members.spec!.template.spec!.containers[0]!,
    fourth: documents[3]!,
    clients: documents[4] === undefined ? undefined : new Deployment(documents[4]),
  }
}

// The rest of this file is about the cluster of its own.
const cluster = manifestOf('cluster')
export const set: StatefulSet = cluster.set
export const settings: ConfigMap = new ConfigMap(cluster.fourth)
export const container: IContainer = cluster.container
export const variables: Readonly<Record<string, string>> = Object.fromEntries(
  container.env!.map(({ name, value }) => [name, value!]),
)

/** What a process with these variables becomes on a machine with this name. */
export function placeOn(hostname: string, env: Readonly<Record<string, string>>): ReturnType<typeof placementOf> {
  return placementOf(readSettings({}, env), { env, hostname })
}
