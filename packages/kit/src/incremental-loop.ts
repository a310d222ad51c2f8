import { countField, defineScheduledCommand, type ScheduledCommandType } from '@copycat/protocol/codecs'
import type { Executor, Position } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'

/**
 * Defines the command that continues a loop after it has yielded. Its input is the ended session whose data the loop is removing,
 * or 0 if the work belongs to no session.
 * @experimental
 */
export function defineResume(name: string): ScheduledCommandType<SessionId> {
  return defineScheduledCommand(name, countField, { allowedOverQuota: true })
}

/** Continues a loop that has yielded. Only the state machine itself may schedule it. */
export const Resume: ScheduledCommandType<SessionId> = defineResume('resume')

/**
 * Cuts a loop of a state machine into slices, between which other entries are applied. The loop asks {@link shouldYield} before
 * each step. It must find its next step in the state alone, because a server may restart between two slices.
 * @experimental
 */
export class IncrementalLoop {
  private readonly resume: (session: SessionId, position: Position) => void
  private readonly type: ScheduledCommandType<SessionId>
  private executor: Executor | undefined

  /**
   * @param resume runs the loop again.
   * @param type a scheduled command with a name of its own and a `countField`, if the state machine has several such loops.
   */
  constructor(resume: (session: SessionId, position: Position) => void, type: ScheduledCommandType<SessionId> = Resume) {
    this.resume = resume
    this.type = type
  }

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(this.type, (commit) => this.resume(commit.operation.input, commit))
  }

  /** Whether the loop must stop because its budget of steps is used up. If so, a timer resumes the loop with `session`. */
  shouldYield(session: SessionId = 0): boolean {
    if (this.executor!.consumeStep()) return false

    this.executor!.schedule(1, new this.type(session))
    return true
  }
}
