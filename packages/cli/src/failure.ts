import { CopycatError, messageOf } from '@copycat/utils'
import { adviceFor } from './advice.ts'
import { ExitCode } from './exit-code.ts'

/** A command cannot do what was asked. The message is for display: sentences that also say what to do. */
export class CommandFailure extends Error {
  readonly exitCode: number

  constructor(message: string, exitCode: number = ExitCode.failed, options?: ErrorOptions) {
    super(message, options)
    this.name = 'CommandFailure'
    this.exitCode = exitCode
  }
}

/** Formats an error for display: its message, followed by the suggested remedy, if there is one. */
export function failureText(error: unknown): string {
  const message = messageOf(error)
  const sentence = /[.!?]$/.test(message) ? message : `${message}.`

  // Such a message says when the directory may be emptied, which the general advice for its code would contradict.
  if (message.includes('"Lost disk"')) return sentence

  const advice = CopycatError.is(error) ? adviceFor(error.code) : undefined
  return advice === undefined ? sentence : `${sentence} ${advice}`
}
