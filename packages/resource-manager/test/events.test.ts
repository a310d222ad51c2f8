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
import { dropEvents, reportGap, settled } from './support/worlds.ts'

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
    await settled()
    return decode(answer)
  }
}

/** A cluster whose `connect` adds a client, with its own session and its instance of `/talk`. */
function openCluster(Client: typeof StateMachineClient = StateMachineClient) {
  const machines = new StateMachineCluster(new ResourceManager([Talk]))
  const connect = async () => {
    const client = new Client(machines)
    const copycat = new ResourceClient(client, new Serializer())
    return { client, copycat, talk: await copycat.create('/talk', Talk) }
  }

  return { machines, connect }
}

describe('events of a resource', () => {
  it('reach a listener from its subscription until it is closed, before later results', async () => {
    const { connect } = openCluster()
    const { talk: speaker } = await connect()
    const { talk: hearer } = await connect()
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
    await settled()
    expect(received).toEqual(['one', 'two'])
    expect(await speaker.isHeard()).toBe(false)
  })

  it('are delivered from the start of the subscription on, even before its answer arrives', async () => {
    const { connect } = openCluster(LateClient)
    const { talk } = await connect()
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
    const { connect } = openCluster(LateClient)
    const { copycat, talk } = await connect()
    let gone = 0
    const subscribing = talk.onSaid('', () => undefined, { onDelete: () => gone++ })

    await copycat.delete('/talk')
    await subscribing

    expect(gone).toBe(1)
  })

  it('report a deletion after a gap that contained the start of the subscription', async () => {
    const { connect } = openCluster(LateClient)
    const { client, talk } = await connect()
    const other = await connect()
    const reported: string[] = []

    dropEvents(client)
    const subscribing = talk.onSaid('', () => undefined, {
      onGap: () => reported.push('gap'),
      onDelete: () => reported.push('deleted'),
    })
    reportGap(client)
    await other.copycat.delete('/talk')
    await subscribing

    expect(reported).toEqual(['gap', 'deleted'])
  })

  it('are sent to a session once, and reach its listeners by kind, topic and resource', async () => {
    const { machines, connect } = openCluster()
    const { copycat, talk } = await connect()
    const same = await copycat.create('/talk', Talk)
    const other = await copycat.create('/other', Talk)
    const received: string[] = []
    for (const [name, instance] of Object.entries({ a: talk, b: same, c: other })) {
      await instance.onSaid('news', (words) => received.push(`${name} ${words}`))
    }

    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    expect(received).toEqual(['a x', 'b x'])

    await copycat.delete('/talk')
    const again = await copycat.create('/talk', Talk)
    await again.onSaid('news', (words) => received.push(`again ${words}`))
    await again.say('news', 'z')
    expect(received).toEqual(['a x', 'b x', 'again z'])
    expect(machines.index).toBeGreaterThan(0)

    const closed = expect.stringContaining('a listener on it was closed') as unknown
    expect(takeWarnings()).toEqual([closed, closed])
  })

  it('reach only listeners of their topic, even if the session has several', async () => {
    const { connect } = openCluster()
    const { talk } = await connect()
    const received: string[] = []
    const listenTo = (topic: string): Promise<Listener> => talk.onSaid(topic, (words) => received.push(`${topic}: ${words}`))
    await listenTo('news')
    const weather = await listenTo('weather')
    const everything = await listenTo('')

    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    await talk.say('', 'z')
    await talk.say('sports', 'w')
    expect(received).toEqual(['news: x', ': x', 'weather: y', ': y', ': z', ': w'])

    received.length = 0
    weather.close()
    everything.close()
    await talk.say('news', 'x')
    await talk.say('weather', 'y')
    expect(received).toEqual(['news: x'])
  })

  it('of one session take only so much memory, which closed listeners free', async () => {
    const { connect } = openCluster()
    const { talk: greedy } = await connect()
    const { talk: modest } = await connect()
    const almostAllMemory = 'x'.repeat(7_999_000)
    const moreThanTheRest = 'y'.repeat(901)
    const listener = await greedy.onSaid(almostAllMemory, () => undefined)

    await expect(greedy.onSaid(moreThanTheRest, () => undefined)).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
    await modest.onSaid(moreThanTheRest, () => undefined)

    listener.close()
    await settled()
    await greedy.onSaid(moreThanTheRest, () => undefined)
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

    const encoded = encode.mock.calls.filter(([event]) => Array.isArray(event) && event[0] === 'said')
    expect(encoded).toEqual([[['said', 'x']], [['said', 'x', 'news']]])

    const [one, several, another, more] = published
    const headerBytes = 8
    expect(another).toBe(one)
    expect(more).toBe(several)
    expect(one!.subarray(headerBytes)).toEqual(serializer.encode(['said', 'x']))
    expect(several!.subarray(headerBytes)).toEqual(serializer.encode(['said', 'x', 'news']))
  })

  it('continue in a new session after a reported gap', async () => {
    const { connect } = openCluster()
    const { talk: speaker } = await connect()
    const { client, talk: hearer } = await connect()
    const received: string[] = []
    await hearer.onSaid('', (words) => received.push(words), { onGap: () => received.push('gap') })

    client.end('expired')
    expect(await speaker.isHeard()).toBe(false)

    await speaker.say('', 'missed')
    client.recover()
    await settled()
    expect(await speaker.isHeard()).toBe(true)

    await speaker.say('', 'back')
    await settled()
    expect(received).toEqual(['gap', 'back'])
  })

  it('after a gap are delivered after onGap, even if the session lives and onGap throws', async () => {
    const { connect } = openCluster()
    const { talk: speaker } = await connect()
    const { client, talk: hearer } = await connect()
    const received: string[] = []
    const listener = await hearer.onSaid('', (words) => received.push(words), {
      onGap: () => {
        received.push('gap')
        throw new Error('a listener that throws, on purpose')
      },
    })

    dropEvents(client)
    await speaker.say('', 'missed')
    reportGap(client)

    await speaker.say('', 'after')
    await speaker.say('', 'more')
    await settled()
    expect(received).toEqual(['gap', 'after', 'more'])
    expect(takeWarnings()).toEqual([expect.stringContaining('a listener that throws, on purpose')])

    listener.close()
    await settled()
    expect(await speaker.isHeard()).toBe(false)
  })

  it('continue in a new session even if the cluster is overloaded at first', async () => {
    const { connect } = openCluster()
    const { talk: speaker } = await connect()
    const { client, talk: hearer } = await connect()
    const received: string[] = []
    await hearer.onSaid('', (words) => received.push(words))
    client.end('expired')

    client.failNext(new OverloadedError('on purpose'))
    client.recover()
    await settled()
    await speaker.say('', 'back')
    await settled()

    expect(received).toEqual(['back'])
    expect(takeWarnings()).toEqual([expect.stringContaining('may have missed events')])
  })

  it('are not subscribed again when the listener is closed while the cluster is overloaded', async () => {
    const { connect } = openCluster()
    const { talk: speaker } = await connect()
    const { client, talk: hearer } = await connect()
    const listener = await hearer.onSaid('', () => undefined)

    client.end('expired')
    client.failNext(new OverloadedError('on purpose'))
    client.recover()
    listener.close()
    await settled()

    expect(await speaker.isHeard()).toBe(false)
  })

  it('continue for one resource client when another one on the same session stops listening', async () => {
    const { connect } = openCluster()
    const { client, talk: here } = await connect()
    const there = await new ResourceClient(client, new Serializer()).create('/talk', Talk)
    const received: string[] = []
    await here.onSaid('', (words) => received.push(words))
    const listener = await there.onSaid('', () => undefined)

    listener.close()
    await here.say('', 'one')

    expect(received).toEqual(['one'])
  })

  it('end with the resource: onDelete is called once, and the listeners are closed', async () => {
    const { machines, connect } = openCluster()
    const { client, copycat, talk } = await connect()
    const other = await connect()
    const received: string[] = []
    const gone: string[] = []
    await talk.onSaid('', (words) => received.push(words), { onDelete: () => gone.push('first') })
    await talk.onSaid('news', () => undefined, { onDelete: () => gone.push('second') })
    const closed = await talk.onSaid('', () => undefined, { onDelete: () => gone.push('closed') })
    closed.close()

    await talk.say('', 'last')
    await other.copycat.delete('/talk')

    const again = await copycat.create('/talk', Talk)
    await again.say('', 'of another')
    expect(received).toEqual(['last'])
    expect(gone).toEqual(['first', 'second'])

    const { index } = machines
    client.end('expired')
    client.recover()
    await settled()

    // The only new entries are an expiry and a registration, so nothing was subscribed again.
    expect(machines.index - index).toBe(2)
    expect(gone).toHaveLength(2)
  })

  it('end with the resource even if it was deleted while there was no session', async () => {
    const { connect } = openCluster()
    const { client, talk } = await connect()
    const other = await connect()
    let gone = 0
    await talk.onSaid('', () => undefined, { onDelete: () => gone++ })

    client.end('expired')
    await other.copycat.delete('/talk')
    client.recover()
    await settled()

    expect(gone).toBe(1)
  })

  it('are not subscribed again after the subscription has failed', async () => {
    const { connect } = openCluster()
    const { client, talk } = await connect()

    client.end('expired')
    await expect(talk.onSaid('', () => undefined)).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })

    client.recover()
    await settled()
    expect(await talk.isHeard()).toBe(false)
  })
})
