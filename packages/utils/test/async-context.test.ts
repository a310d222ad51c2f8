import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it, vi } from 'vitest'
import {
  bindAsyncContext,
  ContextFreeAbortController,
  Lifecycle,
  Listeners,
  silentLogger,
  SystemContext,
  withoutAsyncContext,
} from '../src/index.ts'

const request = new AsyncLocalStorage<string>()
const tenant = (): string | undefined => request.getStore()

describe('withoutAsyncContext', () => {
  it('hides every store, also after an await, and gives the caller its stores back', async () => {
    const trace = new AsyncLocalStorage<number>()
    const stores = (): unknown[] => [tenant(), trace.getStore()]
    await request.run('a', () =>
      trace.run(7, async () => {
        const seen = withoutAsyncContext(async () => [stores(), await Promise.resolve().then(stores)])

        expect(stores()).toEqual(['a', 7])
        expect((await seen).flat()).toEqual([undefined, undefined, undefined, undefined])
      }),
    )
  })

  it('is empty although a request has imported the module', async () => {
    vi.resetModules()
    const imported = await request.run('importer', () => import('../src/async-context.ts'))

    expect(imported.withoutAsyncContext).not.toBe(withoutAsyncContext)
    expect(request.run('caller', () => imported.withoutAsyncContext(tenant))).toBeUndefined()
  })

  it('stays empty, whatever an earlier or an enclosing call has entered', () => {
    withoutAsyncContext(() => request.enterWith('a'))

    expect(withoutAsyncContext(tenant)).toBeUndefined()
    expect(withoutAsyncContext(() => request.run('b', () => withoutAsyncContext(tenant)))).toBeUndefined()
  })
})

describe('bindAsyncContext', () => {
  it('runs each call in the context of the binding, whatever the call before has entered', () => {
    const swap = request.run('a', () =>
      bindAsyncContext((next: string) => {
        const before = tenant()
        request.enterWith(next)
        return before
      }),
    )
    expect(request.run('b', () => [swap('c'), swap('d'), tenant()])).toEqual(['a', 'a', 'b'])
  })
})

it('where Node.js is missing, as in a browser, both call their function as it is', async () => {
  vi.resetModules()
  using lookUp = vi.spyOn(process, 'getBuiltinModule')
  lookUp.mockReturnValue(undefined)
  const imported = await import('../src/async-context.ts')

  expect(imported.bindAsyncContext(tenant)).toBe(tenant)
  expect(request.run('a', () => imported.withoutAsyncContext(tenant))).toBe('a')
})

it('the signal of a ContextFreeAbortController fires in an empty context', () => {
  const controller = new ContextFreeAbortController()
  const seen: unknown[] = []

  controller.signal.addEventListener('abort', () => seen.push(tenant(), controller.signal.reason))
  request.run('a', () => controller.abort('reason'))

  expect(seen).toEqual([undefined, 'reason'])
})

it('a listener runs, and its error is logged, in the context that registered it', () => {
  const seen: unknown[] = []
  const listeners = new Listeners<void>({ ...silentLogger, error: () => seen.push(tenant()) })

  request.run('a', () => listeners.add(() => seen.push(tenant())))
  listeners.add(() => seen.push(tenant()))
  request.run('b', () => listeners.add(() => expect.unreachable()))
  request.run('stranger', () => listeners.notify())

  expect(seen).toEqual(['a', undefined, 'b'])
})

it('the timers and turns of a SystemContext run in an empty context, and its microtasks in that of the caller', async () => {
  const context = new SystemContext()
  const seen = (schedule: (callback: () => void) => unknown): Promise<unknown> =>
    new Promise((resolve) => void request.run('a', () => schedule(() => resolve(tenant()))))

  expect(await seen((callback) => context.timer(0, callback))).toBeUndefined()
  expect(await seen((callback) => context.nextTurn(callback))).toBeUndefined()
  expect(await seen((callback) => context.execute(callback))).toBe('a')
})

it('a Lifecycle opens and closes in an empty context', async () => {
  const lifecycle = new Lifecycle('the object')
  const seen: unknown[] = []
  const step = async (): Promise<void> => void seen.push(tenant())

  await request.run('a', () => lifecycle.open(step).then(() => lifecycle.close(step)))

  expect(seen).toEqual([undefined, undefined])
})
