import { StatefulSet } from 'kubernetes-models/apps/v1'
import { Service } from 'kubernetes-models/v1'
import { describe, expect, it } from 'vitest'
import { manifestOf, placeOn, set, settings } from './manifest.ts'

describe.each(['cluster', 'service'] as const)('%s/kubernetes.yaml', (template) => {
  const manifest = manifestOf(template)
  const { service, budget } = manifest
  const spec = manifest.set.spec!

  it('is valid by the published schemas', () => {
    const last = template === 'cluster' ? settings : new Service(manifest.fourth)
    for (const resource of [service, budget, manifest.set, last, manifest.clients])
      expect(() => resource?.validate()).not.toThrow()

    const broken = { ...(set as object), spec: { replicas: 'three' } } as never
    expect(() => new StatefulSet(broken).validate()).toThrow('replicas')
  })

  it('lets the members meet before they are ready, and lists them by the names of their pods', async () => {
    const selector = spec.selector.matchLabels
    expect(service.spec).toMatchObject({ publishNotReadyAddresses: true, clusterIP: 'None', selector })
    expect(spec).toMatchObject({ podManagementPolicy: 'Parallel', serviceName: service.metadata!.name })

    const env = Object.fromEntries(manifest.container.env!.map(({ name, value }) => [name, value ?? '']))
    const pods = Array.from({ length: spec.replicas! + 1 }, (_, at) => `${manifest.set.metadata!.name}-${at}`)
    const members = pods.slice(0, -1).map((pod, at) => ({ id: at + 1, host: `${pod}.${spec.serviceName}`, port: 5001 }))
    expect(pods.map((pod) => placeOn(pod, { COPYCAT_DATA_DIR: '/nowhere', ...env }))).toMatchObject([
      ...members.map(({ id }) => ({ kind: 'member', memberId: id, members })),
      { kind: 'client' },
    ])
  })

  it('sets what the pod security level `restricted` requires, in every pod', () => {
    for (const { template: pod } of [spec, ...(manifest.clients ? [manifest.clients.spec!] : [])]) {
      expect(pod.spec).toMatchObject({
        securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
        containers: [{ securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } }],
      })
    }
  })

  it('never puts two members on one node, and lets only evictions replace them, one at a time', () => {
    // rollout.sh finds the pods by this label.
    const members = { matchLabels: { app: manifest.set.metadata!.name } }

    expect(spec.template.metadata!.labels).toMatchObject(members.matchLabels)
    expect(spec.template.spec!.affinity!.podAntiAffinity).toEqual({
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: members }],
    })
    expect(spec.updateStrategy).toEqual({ type: 'OnDelete' })
    expect(budget.spec).toEqual({ maxUnavailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: members })
  })
})

describe('The Deployment of service/kubernetes.yaml', () => {
  const { set: members, container, clients, fourth, service, budget } = manifestOf('service')
  const { metadata, spec } = clients!.spec!.template

  it('runs the image of the members with their settings, and its pods become clients', async () => {
    const { image, env, lifecycle, readinessProbe } = container
    expect(spec!.containers).toMatchObject([{ image, env, lifecycle, readinessProbe }])

    const variables = Object.fromEntries(env!.map(({ name, value }) => [name, value ?? '']))
    expect(placeOn(`${clients!.metadata!.name}-5d9c7b6f4-x2x7k`, variables)).toMatchObject({ kind: 'client' })
  })

  it('gets requests as the members do, but is outside their name service and their disruption budget', () => {
    for (const labels of [metadata!.labels, members.spec!.template.metadata!.labels])
      expect(labels).toMatchObject(new Service(fourth).spec!.selector!)
    for (const selector of [service.spec!.selector!, budget.spec!.selector!.matchLabels!])
      expect(metadata!.labels).not.toMatchObject(selector)
  })
})
