// Runs the manual's recipes under "Changing session hooks" and "The exception for session hooks".
import { Resource, type ResourceType } from '@copycat/core'
import { Command, ScheduledCommand } from '@copycat/protocol'
import { type Executor, runToEnd, StateMachine } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { ObservedMember } from './support/observed-member.ts'
import { Recorder } from './support/recorder.ts'

class Join extends Command<SessionId[]> {
  static readonly operation = 'join'
}

class Remind extends ScheduledCommand<void> {
  static readonly operation = 'remind'
}

class SetReminder extends Command<void> {
  static readonly operation = 'setReminder'
}

class Room extends StateMachine {
  readonly state = new Set<SessionId>()
  executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Join, ({ session }) => [...this.state.add(session.id)])
    executor.register(SetReminder, () => void executor.schedule(60_000, new Remind()))
    executor.register(Remind, () => {})
  }
}

function release(revision: number, methodsOf: (room: Room) => Partial<StateMachine> = () => ({})): ResourceType {
  const stateMachine = (): StateMachine => {
    const room = new Room()
    return Object.assign(room, methodsOf(room))
  }

  return Object.assign(class extends Resource {}, { type: 'room', revision, stateMachine })
}

/** Whether a member with this code gets the leader's results, starting from the latest snapshot if there is one. */
function agrees(type: ResourceType, { recording }: Recorder): boolean {
  const member = new ObservedMember([type], Object.values(recording.snapshots).at(-1))
  const from = member.state.lastApplied

  return recording.entries.slice(from).every((entry, at) => member.apply(entry).hash === recording.observations[from + at]!.hash)
}

function moveThroughBackup(log: Recorder, type: ResourceType): ObservedMember {
  log.takeSnapshot()
  const backup = log.recording.snapshots[log.index]!.map((chunk) => new Uint8Array(Buffer.from(chunk, 'base64')))

  const member = new ObservedMember([type])
  runToEnd(member.state.restore(backup, 1_000))
  return member
}

it('a first hook whose list is empty until its revision agrees with the old code, and cleans up after the upgrade', () => {
  const type = release(2, (room) => ({
    owningSessions: () => (room.executor.revision >= 2 ? room.state : []),
    onClose: ({ id }) => void room.state.delete(id),
    onRevision: () => {
      for (const id of room.state) if (!room.executor.context.sessions.has(id)) room.state.delete(id)
    },
  }))
  const log = new Recorder([type], 1)
  const room = log.create(type)
  const early = log.register()
  const late = log.register()
  for (const session of [early, late]) log.send(room, new Join(), session)

  log.endSession(early)
  expect(agrees(release(1), log)).toBe(true)

  log.activate(2)
  expect(log.send(room, new Join())).toEqual([late, log.session])

  log.endSession(late)
  expect(log.send(room, new Join())).toEqual([log.session])
})

describe.each(['onConnectionChange', 'onClockStepBack'])('adding %s in revision 3', (hook) => {
  const oldType = release(2, (room) => ({ owningSessions: () => room.state, onClose: () => {} }))
  const newType = release(3, (room) => ({ owningSessions: () => room.state, onClose: () => {}, [hook]: () => {} }))

  function disturb(log: Recorder): void {
    log.logSession({ kind: 'disconnect', session: log.session })
    log.logSession({ kind: 'reconnect', session: log.session })
    log.setTimeOfDay(log.timeOfDay - 10_000)
  }

  /** A room stays at revision 1 for a while after the cluster has switched to 2. */
  function migrateLate(): Recorder {
    const log = new Recorder([oldType], 1)
    const room = log.create(oldType)
    log.send(room, new Join())
    log.send(room, new SetReminder())

    log.activate(2)
    disturb(log)
    log.send(room, new Join())
    return log
  }

  it('diverges on a log from the time when a resource was behind, even if none is any more', () => {
    const log = migrateLate()

    expect(log.runtime.oldestRevision?.('room')).toBe(2)
    expect(agrees(newType, log)).toBe(false)
  })

  it('restores a backup to the same state as the old code', () => {
    const hashWith = (type: ResourceType) => moveThroughBackup(migrateLate(), type).state.hash()

    expect(hashWith(newType)).toEqual(hashWith(oldType))
  })

  it('is safe after a command and a snapshot', () => {
    const log = migrateLate()

    log.takeSnapshot()
    disturb(log)

    expect(agrees(newType, log)).toBe(true)
  })
})

it.each([
  { revision: 2, listsFrom: 1, calls: 1 },
  { revision: 2, listsFrom: 2, calls: 0 },
  { revision: 1, listsFrom: 1, calls: 0 },
])('a restore with revision $revision, which lists a session from $listsFrom on, runs $calls hooks', (expected) => {
  const onClose = vi.fn()
  const oldType = release(1, () => ({ owningSessions: () => [], onClose: () => {} }))
  const newType = release(expected.revision, (room) => ({
    owningSessions: () => (room.executor.revision >= expected.listsFrom ? room.state : []),
    onClose,
  }))

  const log = new Recorder([oldType])
  log.send(log.create(oldType), new Join())

  moveThroughBackup(log, newType)

  expect(onClose).toHaveBeenCalledTimes(expected.calls)
})

it('end hooks run in the order of creation, whichever resources have onConnectionChange', () => {
  const heard: string[] = []
  const types = [{}, { onConnectionChange: () => {} }, {}].map((moreHooks, at) => {
    const type = release(1, (room) => ({
      owningSessions: () => room.state,
      onClose: () => heard.push(`room${at}`),
      ...moreHooks,
    }))
    return Object.assign(type, { type: `room${at}` })
  })
  const log = new Recorder(types)
  for (const type of types) log.send(log.create(type), new Join())

  log.endSession(log.session)

  expect(heard).toEqual(['room0', 'room1', 'room2'])
})
