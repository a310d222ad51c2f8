import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import type { BufferOutput } from '@copycat/buffer'
import { EventType, type ListenerOptions, Resource, ResourceClient } from '@copycat/core'
import { Subscribers } from '@copycat/kit'
import { OverloadedError, Command, Query } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type ClientSession, type Executor, StateMachine } from '@copycat/state-machine'
import type { Listener } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

const said = new EventType<string>('said')
const shouted = new EventType<string>('shouted')
/** An application may use this name for its own events. */
const deletion = new EventType<string>('deletion')

class Say extends Command<number> {
  static readonly operation = 'say'
  readonly topic: string
  readonly words: string

  constructor(topic: string, words: string) {
    super()
    this.topic = topic
    this.words = words
  }
}

class Listening extends Query<boolean> {
  static readonly operation = 'listening'
}

class TalkStateMachine extends StateMachine {
  readonly subscribers = new Subscribers()
  private count = 0

  configure(executor: Executor): void {
    this.subscribers.configure(executor)
    executor.register(Say, ({ operation: { topic, words } }) => {
      this.subscribers.publish(said.of(words), topic)
      this.subscribers.publish(shouted.of(`${words}!`), topic)
      this.subscribers.publish(deletion.of(words), topic)
      return ++this.count
    })
    executor.register(Listening, () => this.subscribers.has())
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
  }

  override onDelete(): void {
    this.subscribers.delete()
  }

  snapshot(): Iterable<Uint8Array> {
    return this.subscribers.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.subscribers.install(chunks)
  }
}

class Talk extends Resource {
  static readonly type = 'talk'

  static stateMachine(): StateMachine {
    return new TalkStateMachine()
  }

  say(topic: string, words: string): Promise<number> {
    return this.submit(new Say(topic, words))
  }

  isHeard(): Promise<boolean> {
    return this.submit(new Listening())
  }

  onSaid(topic: string, callback: (words: string) => void, options?: ListenerOptions): Promise<Listener> {
    return this.subscribe(said, topic, callback, options)
  }
}

/** A client whose answers arrive after the events of everything that was applied in the same turn. */
class LateClient extends StateMachineClient {
  override async submitCommand<R>(write: (out: BufferOutput) => void, decode: (bytes: Uint8Array | undefined) => R): Promise<R> {
    const answer = await super.submitCommand(write, (bytes) => bytes?.slice())
    await turn()
    return decode(answer)
  }
}

function cluster(Client: typeof StateMachineClient = StateMachineClient) {
  const machines = new StateMachineCluster(new ResourceManager([Talk]))
  const member = () => {
    const client = new Client(machines)
    return { client, copycat: new ResourceClient(client, new Serializer()) }
  }

  return { machines, member }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

describe('events of a resource', () => {
  it('reach a listener from its subscription until it is closed, before later results', async () => {
    const { member } = cluster()
    const speaker = await member().copycat.create('/talk', Talk)
    const hearer = await member().copycat.create('/talk', Talk)
    const received: string[] = []

    await speaker.say('', 'before')
    const listener = await hearer.onSaid('', (words) => received.push(words))
    await speaker.say('', 'one')
    await hearer.say('', 'two')
    expect(received).toEqual(['one', 'two'])

    const saying = speaker.say('', 'three')
    listener.close()
    await saying

    await speaker.say('', 'four')
    await turn()
    expect(received).toEqual(['one', 'two'])
    expect(await speaker.isHeard()).toBe(false)
  })

  it('are delivered from the start of the subscription on, even before its answer arrives', async () => {
    const { member } = cluster(LateClient)
    const { copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    const received: string[] = []

    await talk.onSaid('', (words) => received.push(`all ${words}`))
    const saying = talk.say('news', 'early')
    const subscribing = talk.onSaid('news', (words) => received.push(words))

    await talk.say('news', 'one')
    await saying
    await subscribing

    expect(received).toEqual(['all early', 'all one', 'one'])
  })

  it('report a deletion right after the subscription', async () => {
    const { member } = cluster(LateClient)
    const { copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    let gone = 0
    const subscribing = talk.onSaid('', () => undefined, { onDelete: () => gone++ })

    await copycat.delete('/talk')
    await subscribing

    expect(gone).toBe(1)
  })

  it('report a deletion after a gap that contained the start of the subscription', async () => {
    const { member } = cluster(LateClient)
    const { client, copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    const reported: string[] = []

    client.miss(true)
    const subscribing = talk.onSaid('', () => undefined, {
      onGap: () => reported.push('gap'),
      onDelete: () => reported.push('deleted'),
    })
    client.miss(false)
    await member().copycat.delete('/talk')
    await subscribing

    expect(reported).toEqual(['gap', 'deleted'])
  })

  it('are sent to a session once, and reach its listeners by kind, topic and resource', async () => {
    const { machines, member } = cluster()
    const { copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    const same = await copycat.create('/talk', Talk)
    const other = await copycat.create('/other', Talk)
    const received: string[] = []

    for (const [name, instance] of [
      ['a', talk],
      ['b', same],
      ['c', other],
    ] as const)
      await instance.onSaid('news', (words) => received.push(`${name} ${words}`))

    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    expect(received).toEqual(['a x', 'b x'])

    await copycat.delete('/talk')
    const again = await copycat.create('/talk', Talk)
    await again.onSaid('news', (words) => received.push(`again ${words}`))
    await again.say('news', 'z')
    expect(received).toEqual(['a x', 'b x', 'again z'])
    expect(machines.index).toBeGreaterThan(0)
  })

  it('reach only listeners of their topic, even if the session has several', async () => {
    const { member } = cluster()
    const { copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    const received: string[] = []
    const listeners: Listener[] = []

    for (const topic of ['news', 'weather', ''])
      listeners.push(await talk.onSaid(topic, (words) => received.push(`${topic}: ${words}`)))
    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    await talk.say('', 'z')
    await talk.say('sports', 'w')
    expect(received).toEqual(['news: x', ': x', 'weather: y', ': y', ': z', ': w'])

    received.length = 0
    listeners[1]!.close()
    listeners[2]!.close()
    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    expect(received).toEqual(['news: x'])
  })

  it('of one session take only so much memory, which closed listeners free', async () => {
    const { member } = cluster()
    const greedy = await member().copycat.create('/talk', Talk)
    const modest = await member().copycat.create('/talk', Talk)
    const listener = await greedy.onSaid('x'.repeat(7_999_000), () => undefined)

    await expect(greedy.onSaid('y'.repeat(901), () => undefined)).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

    await modest.onSaid('y'.repeat(901), () => undefined)
    listener.close()
    await turn()
    await greedy.onSaid('y'.repeat(901), () => undefined)
  })

  it('are encoded once for all sessions with one subscription, and once for those with several', async () => {
    const serializer = new Serializer()
    const manager = new ResourceManager([Talk], { serializer })
    const machines = new StateMachineCluster(manager)
    const talks: Talk[] = []

    for (const topics of [['news'], ['news', 'weather'], [''], ['', 'news']]) {
      const talk = await new ResourceClient(new StateMachineClient(machines), new Serializer()).create('/talk', Talk)
      for (const topic of topics) await talk.onSaid(topic, () => undefined)
      talks.push(talk)
    }

    const published: Uint8Array[] = []
    manager.attach({ publish: (_, event) => published.push(event) })

    const encode = vi.spyOn(serializer, 'encode')
    await talks[0]!.say('news', 'x')
    expect(encode.mock.calls.filter(([event]) => Array.isArray(event) && event[0] === 'said')).toEqual([
      [['said', 'x']],
      [['said', 'x', 'news']],
    ])

    const [one, several, another, more] = published
    expect(another).toBe(one)
    expect(more).toBe(several)
    expect(one!.subarray(8)).toEqual(serializer.encode(['said', 'x']))
    expect(several!.subarray(8)).toEqual(serializer.encode(['said', 'x', 'news']))
  })

  it('continue in a new session after a reported gap', async () => {
    const { member } = cluster()
    const speaker = await member().copycat.create('/talk', Talk)
    const hearing = member()
    const received: string[] = []

    const hearer = await hearing.copycat.create('/talk', Talk)
    await hearer.onSaid('', (words) => received.push(words), { onGap: () => received.push('gap') })
    hearing.client.end('expired')
    expect(await speaker.isHeard()).toBe(false)

    await speaker.say('', 'missed')
    hearing.client.recover()
    await turn()
    expect(await speaker.isHeard()).toBe(true)

    await speaker.say('', 'back')
    await turn()
    expect(received).toEqual(['gap', 'back'])
  })

  it('after a gap are delivered after onGap, even if the session lives and onGap throws', async () => {
    const { member } = cluster()
    const speaker = await member().copycat.create('/talk', Talk)
    const hearing = member()

    const received: string[] = []
    const hearer = await hearing.copycat.create('/talk', Talk)
    const listener = await hearer.onSaid('', (words) => received.push(words), {
      onGap: () => {
        received.push('gap')
        throw new Error('a listener that throws, on purpose')
      },
    })

    hearing.client.miss(true)
    await speaker.say('', 'missed')
    hearing.client.miss(false)

    await speaker.say('', 'after')
    await speaker.say('', 'more')
    await turn()
    expect(received).toEqual(['gap', 'after', 'more'])
    expect(takeWarnings()).toEqual([expect.stringContaining('a listener that throws, on purpose')])

    listener.close()
    await turn()
    expect(await speaker.isHeard()).toBe(false)
  })

  it('continue in a new session even if the cluster is overloaded at first', async () => {
    const { member } = cluster()
    const speaker = await member().copycat.create('/talk', Talk)
    const hearing = member()
    const received: string[] = []

    const hearer = await hearing.copycat.create('/talk', Talk)
    await hearer.onSaid('', (words) => received.push(words))
    hearing.client.end('expired')

    hearing.client.failNext(new OverloadedError('on purpose'))
    hearing.client.recover()
    await turn()
    await speaker.say('', 'back')
    await turn()

    expect(received).toEqual(['back'])
  })

  it('are not subscribed again when the listener is closed while the cluster is overloaded', async () => {
    const { member } = cluster()
    const speaker = await member().copycat.create('/talk', Talk)
    const hearing = member()
    const hearer = await hearing.copycat.create('/talk', Talk)
    const listener = await hearer.onSaid('', () => undefined)

    hearing.client.end('expired')
    hearing.client.failNext(new OverloadedError('on purpose'))
    hearing.client.recover()
    listener.close()
    await turn()

    expect(await speaker.isHeard()).toBe(false)
  })

  it('continue for one resource client when another one on the same session stops listening', async () => {
    const { member } = cluster()
    const { client, copycat } = member()
    const here = await copycat.create('/talk', Talk)
    const there = await new ResourceClient(client, new Serializer()).create('/talk', Talk)
    const received: string[] = []

    await here.onSaid('', (words) => received.push(words))
    const listener = await there.onSaid('', () => undefined)
    listener.close()
    await here.say('', 'one')

    expect(received).toEqual(['one'])
  })

  it('end with the resource: onDelete is called once, and the listeners are closed', async () => {
    const { machines, member } = cluster()
    const { client, copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    const received: string[] = []
    const gone: string[] = []

    await talk.onSaid('', (words) => received.push(words), { onDelete: () => gone.push('first') })
    await talk.onSaid('news', () => undefined, { onDelete: () => gone.push('second') })

    const closed = await talk.onSaid('', () => undefined, { onDelete: () => gone.push('closed') })
    closed.close()
    await talk.say('', 'last')
    await member().copycat.delete('/talk')

    const again = await copycat.create('/talk', Talk)
    await again.say('', 'of another')
    expect(received).toEqual(['last'])
    expect(gone).toEqual(['first', 'second'])

    const { index } = machines
    client.end('expired')
    client.recover()
    await turn()

    // The only new entries are an expiry and a registration, so nothing was subscribed again.
    expect(machines.index - index).toBe(2)
    expect(gone).toHaveLength(2)
  })

  it('end with the resource even if it was deleted while there was no session', async () => {
    const { member } = cluster()
    const { client, copycat } = member()
    const talk = await copycat.create('/talk', Talk)
    let gone = 0

    await talk.onSaid('', () => undefined, { onDelete: () => gone++ })
    client.end('expired')
    await member().copycat.delete('/talk')
    client.recover()
    await turn()

    expect(gone).toBe(1)
  })

  it('are not subscribed again after the subscription has failed', async () => {
    const { member } = cluster()
    const { client, copycat } = member()
    const talk = await copycat.create('/talk', Talk)

    client.end('expired')
    await expect(talk.onSaid('', () => undefined)).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })

    client.recover()
    await turn()
    expect(await talk.isHeard()).toBe(false)
  })
})
