import { type CallOptions, Resource, type StateMachine } from '@copycat/core'
import { IsOpen, Leave, Open, opened, Wait } from './operations.ts'
import { GateStateMachine } from './state-machine.ts'

/** A gate at which processes wait until somebody opens it. It then stays open. */
export class Gate extends Resource {
  static readonly type = 'gate'

  static stateMachine(): StateMachine {
    return new GateStateMachine()
  }

  /** Lets everybody through. */
  open(options?: CallOptions): Promise<void> {
    return this.submit(new Open(), options)
  }

  /** Resolves when the gate is open. Rejects on `timeout` or `signal`, or if the session ends or the gate is deleted. */
  wait(options?: CallOptions): Promise<void> {
    const request = this.nextRequest()
    return this.awaitEvent(
      {
        operation: 'wait',
        type: opened,
        request,
        ask: async (limits) => ((await this.submit(new Wait(request), limits)) ? { value: undefined } : undefined),
        answer: () => undefined,
        withdraw: () => this.submitRelease(new Leave(request)),
        isKept: false,
        isPending: async () => !(await this.submitWithRetry(new IsOpen())),
        recall: async () => ((await this.submitWithRetry(new IsOpen())) ? { value: undefined } : undefined),
      },
      options,
    )
  }
}
