import { defineResource, event, type EventRequest, type ResourceContext } from '@copycat/all'
import type { BufferOutput } from '@copycat/buffer'
import type { ClientCore } from '@copycat/client/internal'
import { trackLocks, underLock, ValueDecoder } from '@copycat/kit'
import { OverloadedError, writeOperation } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { listenerOf } from '@copycat/utils'
import { vi } from 'vitest'
import { on } from './resource-scenarios.ts'
import { Ask, OwnResource, Ping, pinged, resourceWith, type Scenario, type Trial } from './trial.ts'

const ignore = (): undefined => undefined
const ping = (resource: OwnResource): unknown => resource.ping()
const endSession = (_resource: OwnResource, t: Trial): unknown => t.endSession()
const close = async (_resource: OwnResource, t: Trial): Promise<void> => (await t.client()).close()

const inContext = (
  register: (context: ResourceContext, t: Trial) => unknown,
  act?: (resource: OwnResource, t: Trial) => unknown,
) => on(OwnResource, (resource, t) => register(resource['~context'], t), act)

type Send = (write: (out: BufferOutput) => void, decode: () => undefined) => Promise<unknown>

/** The scenarios for `write` and `decode` of a method that sends an operation. */
function sending(name: string, operation: Ping | Ask, open: (t: Trial) => Promise<Send>): Record<string, Scenario> {
  const write = (out: BufferOutput): void => writeOperation(operation, out, new Serializer())
  return {
    [`${name}(write)`]: (t) => open(t).then((send) => t.asOwner(() => send((out) => t.callback() ?? write(out), ignore))),
    [`${name}(decode)`]: (t) => open(t).then((send) => t.asOwner(() => send(write, t.callback))),
  }
}

const raftClient = (t: Trial): Promise<ClientCore> => t.raftServer().then(() => t.raftClient())
const context = async (t: Trial): Promise<ResourceContext> => (await t.create(OwnResource))['~context']

/** The next command is refused once, so that the client asks whether to send it again. */
function overload({ client }: ResourceContext): void {
  vi.spyOn(client, 'submitCommand').mockRejectedValueOnce(new OverloadedError('too much'))
}

/** A wait for the answer to request 1, of which one function is observed. */
function waiting(observed: (t: Trial) => Partial<EventRequest<{ request: number }, unknown>>, act: typeof endSession): Scenario {
  const request = { type: pinged, request: 1, answer: ignore, ask: async () => undefined }
  const rest = { isPending: async () => false, withdraw: async () => undefined }
  return on(OwnResource, (resource, t) => void resource['awaitEvent']({ ...request, ...rest, ...observed(t) }).catch(ignore), act)
}

/** The callbacks of those who write resources and state machines. */
export const authorScenarios: Record<string, Scenario | readonly Scenario[]> = {
  'trackLocks(fn)': async (t) => t.asOwner(() => trackLocks(t.callback)),
  'underLock(fn)': async (t) => t.asOwner(() => trackLocks(() => underLock({ path: '/lock', giveUp: ignore }, t.callback))),
  'DefinedResource.on(listener)': async (t) => {
    const Bell = defineResource({ name: 'bell', state: {}, events: { rung: event() }, commands: { ring: (c) => c.emit('rung') } })
    await t.client({}, 1, [Bell])
    await on(
      Bell,
      (bell) => bell.on('rung', t.callback),
      (bell) => bell.ring(),
    )(t)
  },
  'Executor.register(handler)': (t) =>
    on(
      resourceWith((executor) => executor.register(Ping, t.callback)),
      ping,
      ping,
    )(t),
  'RegisterOptions.check': async (t) => {
    const resource = await t.create(resourceWith((executor) => executor.register(Ping, ignore, { check: t.callback })))
    const client = await t.client()
    await client.transaction((transaction) => transaction.on(resource).write(new Ping()))
  },
  'Subscribers.configure(added)': (t) =>
    on(
      resourceWith((executor, subscribers) => subscribers.configure(executor, t.callback)),
      (resource) => resource['subscribe'](pinged, '', ignore),
    )(t),
  'TransactionParts.onCommit(callback)': on(OwnResource, async (resource, t) =>
    (await t.client()).transaction((transaction) => transaction.on(resource).onCommit(t.callback)),
  ),
  'Resource.subscribe(callback)': on(
    resourceWith((executor, subscribers) => {
      subscribers.configure(executor)
      executor.register(Ping, () => subscribers.publish(pinged.of({ request: 1 })))
    }),
    (resource, t) => resource['subscribe'](pinged, '', t.callback),
    ping,
  ),
  'Resource.onEvent(callback)': on(OwnResource, (resource, t) => resource['onEvent'](pinged, t.callback), ping),
  'Resource.onGap(callback)': on(OwnResource, (resource, t) => resource['onGap'](t.callback), endSession),
  'Resource.onLeaseEnd(callback)': on(OwnResource, (resource, t) => resource['onLeaseEnd'](t.callback), close),
  'Resource.onClosing(callback)': on(OwnResource, (resource, t) => resource['onClosing'](t.callback), close),
  'Resource.after(callback)': on(OwnResource, (resource, t) => resource['after'](10, t.callback)),
  'Resource.withinLimit(run)': on(OwnResource, (resource, t) =>
    resource['withinLimit']({ timeout: 10 }, async () => t.callback()),
  ),
  'Resource.retryOnConflict(attempt)': on(OwnResource, (resource, t) =>
    resource['retryOnConflict']('key', { timeout: 10 }, async () => ({ value: t.callback() })),
  ),
  'Resource.submitDecoded(decode)': on(OwnResource, (resource, t) => resource['submitDecoded'](new Ping(), t.callback)),
  'Resource.submitWithRetry(isWanted)': on(OwnResource, (resource, t) => {
    overload(resource['~context'])
    return t.cluster.until(resource['submitWithRetry'](new Ping(), t.returning(true)))
  }),
  'ValueDecoder.decode(read)': on(OwnResource, (resource, t) =>
    new ValueDecoder(resource, {}).decode(Uint8Array.of(1), 'key', t.callback),
  ),
  'ValueDecoder.notify(listener)': on(OwnResource, (resource, t) =>
    new ValueDecoder(resource, {}).notify(new Serializer().encode(1), t.callback),
  ),
  'EventRequest.ask': waiting((t) => ({ ask: async () => t.callback() }), ignore),
  'EventRequest.answer': waiting((t) => ({ answer: t.callback }), ping),
  'EventRequest.isPending': waiting((t) => ({ isPending: async () => t.callback() ?? false }), endSession),
  'EventRequest.recall': waiting((t) => ({ recall: async () => t.callback() }), endSession),
  'EventRequest.withdraw': waiting((t) => ({ withdraw: async () => t.callback() }), endSession),
  'ResourceContext.onEvent(callback)': inContext((own, t) => own.onEvent(t.callback), ping),
  'ResourceContext.onceCreated(register)': async (t) => {
    const type = resourceWith((executor) => executor.register(Ping, ignore))

    // The member gets the type only after the registration.
    const client = await t.client()
    const own = (await client.create('/resource', type))['~context']
    t.asOwner(() => own.onceCreated(t.returning(listenerOf(ignore))))
    await t.cluster.update(1, [type])
    await t.cluster.until(own.waitUntilCreated())
  },
  'ResourceContext.onAnswer(callback)': inContext((own, t) => own.onAnswer(1, t.callback), ping),
  'ResourceContext.onGap(callback)': inContext((own, t) => own.onGap(t.callback), endSession),
  'ResourceContext.onLeaseEnd(callback)': inContext((own, t) => own.onLeaseEnd(t.callback), close),
  'ResourceContext.onAbort(callback)': inContext((own, t) => own.onAbort(own.closing, t.callback), close),
  'ResourceContext.after(callback)': inContext((own, t) => own.after(10, t.callback)),
  'ResourceContext.closing': inContext((own, t) => own.closing.addEventListener('abort', t.callback), close),
  'ResourceContext.release(write)': inContext((own, t) =>
    own.release((out) => t.callback() ?? writeOperation(new Ping(), out, own.serializer)),
  ),
  'ResourceContext.submitWithRetry(isWanted)': inContext((own, t) => {
    overload(own)
    return t.cluster.until(
      own.submitWithRetry(false, (out) => writeOperation(new Ping(), out, own.serializer), ignore, t.returning(true)),
    )
  }),
  ...sending('ResourceContext.submitWithRetry', new Ping(), (t) =>
    context(t).then((own) => own.submitWithRetry.bind(own, false)),
  ),
  ...sending('ResourceContext.submitCommand', new Ping(), (t) => context(t).then((own) => own.submitCommand.bind(own))),
  ...sending('ResourceContext.submitQuery', new Ask(), (t) => context(t).then((own) => own.submitQuery.bind(own))),
  ...sending('OperationClient.submitCommand', new Ping(), (t) => raftClient(t).then((raft) => raft.submitCommand.bind(raft))),
  ...sending('OperationClient.submitQuery', new Ask(), (t) => raftClient(t).then((raft) => raft.submitQuery.bind(raft))),
}
