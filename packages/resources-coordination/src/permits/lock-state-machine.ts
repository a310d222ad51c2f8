import { PermitStateMachine } from './permit-state-machine.ts'

/** The replicated state of a lock: one permit for each key. A request names its key in its data. */
export class LockStateMachine extends PermitStateMachine {
  static override readonly deterministic = true
  static override readonly '~builtIn' = true

  constructor() {
    super(1, 'fixed')
  }

  protected override keyOf(data: string): string {
    return data
  }
}
