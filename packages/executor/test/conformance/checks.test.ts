import { Command } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'

class Enter extends Command {
  static readonly operation = 'enter'
}

class Leave extends Command {
  static readonly operation = 'leave'
}

interface RoomState {
  isTaken: boolean
}

function checkFree(room: RoomState): string {
  if (room.isTaken) throw new RangeError('the room is taken')
  return 'room'
}

function runWith(check: (room: RoomState) => string | void): void {
  class Room extends StateMachine {
    readonly state = { isTaken: false }

    configure(executor: Executor): void {
      executor.register(Enter, this.enter, { check: () => check(this.state) })
      executor.register(Leave, () => void (this.state.isTaken = false))
    }

    enter(): void {
      checkFree(this.state)
      this.state.isTaken = true
    }
  }

  runCase(
    stateMachineCases.find(({ name }) => name.includes('transaction'))!,
    {
      create: () => new Room(),
      operation: (random) => random.pick([new Enter(), new Leave()]),
      probes: [],
      serializer: new Serializer(),
      logs: 2,
      entries: 60,
      seed: 1,
    },
  )
}

describe('The conformance suite', () => {
  it('accepts a check that foresees every failure', () => {
    expect(() => runWith(checkFree)).not.toThrow()
  })

  it.each([
    ['misses a failure', () => 'room', "'enter' failed in a transaction"],
    ['names no subject', (room: RoomState) => void checkFree(room), "'enter' failed in a transaction"],
    ['changes the state', (room: RoomState) => String((room.isTaken = false)), 'a check changed the state'],
  ])('finds a check that %s', (_, check, message) => {
    expect(() => runWith(check)).toThrow(message)
  })
})
