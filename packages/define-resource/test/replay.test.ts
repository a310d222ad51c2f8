// @module-tag lengthy
import { describeReplay, range } from '@copycat/resource-manager/test/replay'
import { Subscribe } from '@copycat/resource-manager/testing'
import { defineResource, event, table } from '../src/index.ts'
import { Orders, Outbox } from './outbox.ts'

const { url } = import.meta

const Rooms = defineResource({
  name: 'rooms',
  state: { departures: 0, bookings: table<{ at: Date; note: string }>() },
  events: { freed: event<string>() },
  errors: ['TAKEN'],
  timers: {
    free(c, room) {
      if (room === 'broken') throw new Error('this room cannot be freed')

      c.state.bookings.delete(room)
      c.emit('freed', room)
    },
  },
  commands: {
    book(c, room: string) {
      if (c.state.bookings.has(room)) return c.fail('TAKEN')

      c.state.bookings.set(room, { at: new Date(c.now), note: room.repeat(100) })
      c.timers.free.set(room, { at: c.now + 300 })
      return c.state.bookings.size
    },
    hold(c, rooms: string[]) {
      for (const room of rooms) c.timers.free.set(room, { after: 1_000, orSessionEnd: true })
    },
    keep: (c, room: string) => c.timers.free.cancel(room),
  },
  queries: { count: (c) => c.state.bookings.size },
  onSessionEnd: (c) => void (c.state.departures += 1),
})

describeReplay(url, 'outcomes', [Rooms], (log) =>
  log.sendRandomly(Rooms, 500, () => {
    const room = log.random.pick(['a', 'b', 'c', '€', 'broken'])
    const rare = log.random.pick([Rooms.command('keep', room), new Subscribe({ id: 1, topic: 'freed' })])
    return [Rooms.command('book', room), Rooms.command('hold', [room]), rare]
  }),
)

describeReplay(url, 'many-timers', [Rooms], (log) => {
  const rooms = log.create(Rooms)
  const guest = log.register()
  log.send(rooms, Rooms.command('hold', range(1_100).map(String)), guest)

  log.endSession(guest)
  log.takeSnapshot()
  log.advance(1)
})

describeReplay(url, 'transactions', [Rooms], async (log) => {
  const copycat = log.connect()
  const east = await copycat.create('/east', Rooms)
  const west = await copycat.create('/west', Rooms)

  await copycat.transaction(async (t) => {
    // This write makes the first attempt fail.
    if ((await t.on(east).count()) === 0) await east.book('a')

    t.on(east).book('b')
    t.on(west).book('a')
    t.on(west).book('b')
  })

  const rejected = copycat.transaction((t) => {
    t.on(east).book('c')
    t.on(west).book('a')
  })
  await Promise.allSettled([rejected])
})

describeReplay(url, 'due-timers', [Rooms], (log) => {
  const rooms = log.create(Rooms)
  log.send(rooms, Rooms.command('hold', ['b', 'broken', 'a']))
  log.send(rooms, Rooms.command('book', 'c'))

  // Only a snapshot shows a timer that has come due and waits for the leader. The broken one does so after each failure.
  for (let round = 0; round < 5; round++) {
    log.time += 60_001
    log.append('tick', new Uint8Array())
    log.takeSnapshot()

    log.tick(0)
    log.takeSnapshot()
  }
})

describeReplay(url, 'outdated-outcomes', [Rooms], async (log) => {
  const copycat = log.connect()
  const rooms = await copycat.create('/rooms', Rooms)
  log.repeatLastCommand()

  await rooms.book('a')
  log.repeatLastCommand()

  await copycat.transaction((t) => t.on(rooms).book('b'))
  log.repeatLastCommand()

  await copycat.transaction(async (t) => t.on(rooms).book(`room ${await t.on(rooms).count()}`))
  log.repeatLastCommand()
})

describeReplay(url, 'external-writes', [Orders, Outbox], async (log) => {
  const copycat = log.connect()
  const orders = await copycat.create('/orders', Orders)
  const outbox = await copycat.create('/outbox', Outbox)

  await orders.place('a')
  log.repeatLastCommand()
  await copycat.transaction((t) => t.on(orders).place('b'))
  await orders.remind(['a', 'b'])
  log.advance(1_000)

  await outbox.block('place')
  await Promise.allSettled([orders.place('c')])
})

describeReplay(
  url,
  'downtime',
  [Rooms],
  (log) => {
    const rooms = log.create(Rooms)
    for (const revision of [2, 3]) {
      log.activate(revision)
      log.send(rooms, Rooms.command('hold', [`at ${revision}`]))
      log.send(rooms, Rooms.command('book', `at ${revision}`.toUpperCase()))
      log.switchOffFor(701)
      log.takeSnapshot()
      log.advance(301)
    }
  },
  2,
)
