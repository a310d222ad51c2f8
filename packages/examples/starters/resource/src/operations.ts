import { Command, EventType, Query } from '@copycat/core'

/** Answers a waiting request. Such an event must have the field `request`. */
export const opened: EventType<{ readonly request: number }> = new EventType('opened')

export class Open extends Command<void> {
  static readonly operation = 'open'
}

export class IsOpen extends Query<boolean> {
  static readonly operation = 'isOpen'
}

/** Returns true if the gate is open, and otherwise registers the request. */
export class Wait extends Command<boolean> {
  static readonly operation = 'wait'
  readonly request: number

  constructor(request: number) {
    super()
    this.request = request
  }
}

/** Withdraws a request. */
export class Leave extends Command<void> {
  static readonly operation = 'leave'
  static readonly allowedOverQuota = true
  readonly request: number

  constructor(request: number) {
    super()
    this.request = request
  }
}
