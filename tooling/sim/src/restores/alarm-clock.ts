import { type CallOptions, Resource } from '@copycat/core'
import { Command, ScheduledCommand } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'

/** What a command has seen. */
export interface Reading {
  readonly timeOfDay: number
  /** The dates of the alarms that have not rung, or have rung too early. */
  readonly pending: readonly number[]
}

class SetAlarm extends Command<Reading> {
  static readonly operation = 'setAlarm'
  millis = 0
}

class Ring extends ScheduledCommand {
  static readonly operation = 'ring'
  date = 0
}

class AlarmMachine extends StateMachine {
  private readonly state = { pending: new Set<number>() }

  configure(executor: Executor): void {
    executor.register(SetAlarm, ({ operation, timeOfDay }) => {
      const date = timeOfDay + operation.millis
      executor.scheduleAt(date, Object.assign(new Ring(), { date }))
      return { timeOfDay, pending: [...this.state.pending.add(date)] }
    })
    executor.register(Ring, ({ operation: { date }, timeOfDay }) => {
      if (timeOfDay >= date) this.state.pending.delete(date)
    })
  }
}

/** A resource that shows the time of day, and sets timers by date. */
export class AlarmClock extends Resource {
  static readonly type = 'alarm-clock'

  static stateMachine(): StateMachine {
    return new AlarmMachine()
  }

  /** Sets an alarm for the date that is so many milliseconds ahead. */
  setAlarm(millis: number, options: CallOptions): Promise<Reading> {
    return this.submit(Object.assign(new SetAlarm(), { millis }), options)
  }
}
