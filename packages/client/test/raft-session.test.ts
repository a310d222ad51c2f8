import fc from 'fast-check'
import { listenerOf, Listeners, silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { SessionTracker } from '../src/raft-session.ts'
import { VirtualContext } from './virtual-context.ts'

const noListener = { close() {}, [Symbol.dispose]() {} }

function session(context: VirtualContext, timeout = 1_000): SessionTracker {
  const sentAt = { monotonic: context.monotonic(), wall: context.wall() }
  const noEvents = { onReceive: () => noListener, onGap: () => noListener }
  return new SessionTracker({ id: 7, timeout, sentAt }, noEvents, {
    context,
    listeners: new Listeners(silentLogger),
    addHold: () => listenerOf(() => undefined),
  })
}

describe('RaftSession', () => {
  it('is suspended in time, and gets a new lease when it is renewed', async () => {
    const context = new VirtualContext()
    const it = session(context)
    const { lease } = it
    const { signal } = lease
    const states: string[] = []

    it.onStateChange((state) => states.push(state))
    await context.advance(749)
    expect(lease.isValid()).toBe(true)
    expect(signal.aborted).toBe(false)

    await context.advance(1)
    expect(signal.reason).toMatchObject({ code: 'COPYCAT_SESSION_SUSPENDED' })

    it.renew({ monotonic: context.monotonic() - 10, wall: context.wall() - 10 })
    expect(lease.isValid()).toBe(false)
    expect(it.lease.isValid()).toBe(true)
    expect(it.lease.signal.aborted).toBe(false)
    expect(states).toEqual(['SUSPENDED', 'CONNECTED'])

    it.end('CLOSED')
    expect(context.timerCount).toBe(0)
  })

  it('is no longer certain right after a stall, before any callback has run (P1)', () => {
    const context = new VirtualContext()
    const it = session(context)
    const { lease } = it

    context.stall(800)

    expect(lease.isValid()).toBe(false)
    expect(() => lease.assertValid()).toThrow(expect.objectContaining({ code: 'COPYCAT_SESSION_SUSPENDED' }) as Error)
  })

  it('survives a step of the wall clock where the platform distinguishes it from a suspended machine (P13)', () => {
    const context = Object.assign(new VirtualContext(), { suspended: (): number | undefined => suspended })
    let suspended: number | undefined = 40
    const stepped = session(context)
    context.wallAhead = 3_600_000
    expect(stepped.state).toBe('CONNECTED')

    // The step is known now: another one is judged alone.
    context.wallAhead += 60
    expect(stepped.state).toBe('CONNECTED')

    context.wallAhead += 60
    suspended = 100
    expect(stepped.state).toBe('SUSPENDED')
    expect(() => stepped.lease.assertValid()).toThrow()

    const passivated = session(context)
    const { signal } = passivated.lease

    context.wallAhead += 300
    suspended = 400
    expect(passivated.state).toBe('SUSPENDED')
    expect(signal.reason).toMatchObject({ message: expect.stringMatching(/the machine was suspended for 300 ms/) as unknown })

    suspended = undefined
    const inDoubt = session(context)
    const doubted = inDoubt.lease.signal

    context.wallAhead += 300
    expect(inDoubt.state).toBe('SUSPENDED')
    expect(doubted.reason).toMatchObject({ message: expect.stringMatching(/the wall clock jumped by 300 ms/) as unknown })
  })

  it('is not certain after the wall clock ran ahead, as on a suspended machine (P13)', () => {
    const context = new VirtualContext()
    const it = session(context)
    context.wallAhead = 50
    expect(it.isValid).toBe(true)

    context.wallAhead = 51
    expect(it.isValid).toBe(false)

    it.renew({ monotonic: context.monotonic() + 1, wall: context.wall() + 1 })
    expect(it.isValid).toBe(true)
  })

  it('emits each change to all listeners before the next one, even if a listener causes it (X16)', () => {
    const context = new VirtualContext()
    const it = session(context)
    const told: string[] = []

    it.onStateChange((state) => {
      told.push(`first ${state}`)
      if (state === 'SUSPENDED') it.end('EXPIRED')
    })

    it.onStateChange((state) => told.push(`second ${state}`))

    context.stall(800)
    it.assess()

    expect(told).toEqual(['first SUSPENDED', 'second SUSPENDED', 'first EXPIRED', 'second EXPIRED'])
  })

  it('lapses a margin before any server can end it, for all clock rates within the bound (L6)', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 100, max: 60_000 }),
        fc.double({ min: 0.95, max: 1.05, noNaN: true }),
        fc.double({ min: 0.95, max: 1.05, noNaN: true }),
        (timeout, clientRate, serverRate) => {
          const context = new VirtualContext()
          const it = session(context, timeout)

          // The server cannot have received the renewal before it was sent.
          const trulyExpired = timeout / serverRate
          const trulyLapsed = (it.validUntil - context.monotonic()) / clientRate

          it.end('CLOSED')

          expect(trulyLapsed + timeout * 0.05).toBeLessThan(trulyExpired)
        },
      ),
    )
  })
})

it.each(['end', 'renew', 'assess'])('hides %s from applications', (method) => {
  expect(method in session(new VirtualContext()).view).toBe(false)
})
