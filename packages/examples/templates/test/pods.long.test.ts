import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient, DistributedMap, DistributedQueue, TcpTransport } from '@copycat/all'
import { runCli } from '@copycat/cli'
import { describe, expect, it, onTestFinished } from 'vitest'
import { patiently, Pod, type SecretData } from './pods.ts'

const names = ['members', 'app', 'ops']
const secretOf = (name: string, generation: number): string => `secret number ${generation} of ${name}`
const appSecrets = (generation: number): { clients: { app: string[] } } => ({ clients: { app: [secretOf('app', generation)] } })

function secretData({ first, spare }: { first: number; spare: number }): SecretData {
  return Object.fromEntries(
    names.flatMap((name) => [
      [name, secretOf(name, first)],
      [`${name}-spare`, secretOf(name, spare)],
    ]),
  )
}

/** Runs `copycat` against a pod. @returns all that it prints. */
async function copycat(pod: Pod, command: string, name = 'ops', generation = 1): Promise<string> {
  let text = ''
  const write = (more: string): void => void (text += more)
  const env = {
    COPYCAT_MEMBERS: pod.address,
    COPYCAT_SECRET: secretOf(name, generation),
    COPYCAT_CLIENT: name === 'members' ? undefined : name,
  }

  const { signal } = new AbortController()
  await runCli(command.split(' '), {
    env,
    columns: undefined,
    isInteractive: false,
    signal,
    write,
    writeError: write,
    ask: () => Promise.resolve(''),
  })

  return text
}

/** An application that writes all the time. `finish` rejects if a write has failed, was lost, or was applied twice. */
async function application(
  pods: readonly Pod[],
): Promise<{ client: CopycatClient; transport: TcpTransport; finish: () => Promise<void> }> {
  const transport = new TcpTransport({ secrets: appSecrets(1), logger: {} })
  const client = await CopycatClient.open({
    members: pods.map(({ address }) => address),
    transport,
    sessionTimeout: 60_000,
    logger: {},
  })
  onTestFinished(() => client.close())

  const map = await client.create('/counts', DistributedMap<string, number>)
  let count = 0
  let last = Infinity
  const writing = (async () => {
    for (; count < last; count++) {
      expect((await map.getAndSet('count', count + 1)) ?? 0).toBe(count)
      await delay(50)
    }
  })()

  // `finish` reports the failure.
  writing.catch(() => {})

  const finish = (): Promise<void> => {
    last = count + 10
    return writing
  }

  return { client, transport, finish }
}

describe('The pods of cluster/kubernetes.yaml as processes, under writes,', { timeout: 600_000 }, () => {
  it('become 3, 5, 3 and 5 members with their volumes kept', async () => {
    const pods = await Pod.create(5, secretData({ first: 1, spare: 0 }))
    const initialMembers = pods.slice(0, 3)
    const added = pods.slice(3)
    const voters = async (): Promise<number | undefined> =>
      (await copycat(pods[0]!, 'members --json')).match(/"type": "voter"/g)?.length

    await Promise.all([...initialMembers.map((pod) => pod.start()), copycat(pods[0]!, 'init')])
    const { finish } = await application(initialMembers)
    const five = { COPYCAT_MEMBERS: 'copycat-{0..4}.copycat' }
    await Promise.all(added.map((pod) => pod.start('current', five)))

    await expect.poll(voters, patiently).toBe(5)
    for (const pod of pods) expect(await pod.metrics()).toContain('copycat_member_state{')
    expect(await copycat(pods[0]!, 'members remove 5', 'app')).toContain('may not administer')
    for (const id of [5, 4]) expect(await copycat(pods[0]!, `members remove ${id} --yes`)).toContain('was removed')

    for (const pod of added) {
      await expect.poll(() => pod.log, patiently).toContain('was removed from its cluster')
      await pod.stop()
    }
    await expect.poll(voters, patiently).toBe(3)

    await Promise.all(added.map((pod) => pod.start('current', { ...five, COPYCAT_JOIN: 'true' })))
    await expect.poll(voters, patiently).toBe(5)

    // Now there is no majority without both of those that have returned.
    await Promise.all(initialMembers.slice(1).map((pod) => pod.stop('SIGKILL')))
    await finish()
  })

  it('change all secrets, although a pod restarts in the middle of each step', async () => {
    const pods = await Pod.create(3, secretData({ first: 1, spare: 0 }))

    await Promise.all([...pods.map((pod) => pod.start()), copycat(pods[0]!, 'init')])
    const { transport, finish } = await application(pods)
    for (const [step, secret] of [
      secretData({ first: 1, spare: 2 }),
      secretData({ first: 2, spare: 1 }),
      secretData({ first: 2, spare: 3 }),
    ].entries()) {
      const early = pods[step]!
      early.mount(secret)
      await early.replace(pods)

      for (const pod of pods.filter((other) => other !== early)) {
        const { length } = pod.log
        pod.mount(secret)
        await expect.poll(() => pod.log.slice(length), patiently).toContain('reloaded its secrets')
      }

      if (step === 1) transport.reloadSecrets(appSecrets(2))
    }

    await finish()

    for (const pod of pods) {
      expect(pod.log).not.toContain('does not know the secret')
      for (const name of names) {
        await expect.poll(() => copycat(pod, 'status', name, 1), patiently).toContain('a different secret')
        await expect.poll(() => copycat(pod, 'get /counts count', name, 2), patiently).toMatch(/^\d+$/m)
      }
    }
  })

  it('get through a rollout that brings a type of resource which the old pods do not know', async () => {
    const pods = await Pod.create(3, secretData({ first: 1, spare: 0 }))

    await Promise.all(pods.map((pod) => pod.start('old')))
    const { client, finish } = await application(pods)
    await pods[0]!.replace(pods)
    const creating = client.create('/mails', DistributedQueue<string>)

    for (const pod of pods.slice(1)) {
      expect(await client.exists('/mails')).toBe(false)
      await pod.replace(pods)
    }

    const queue = await creating
    await queue.add('welcome')

    expect(await queue.poll()).toBe('welcome')

    await finish()
  })
})
