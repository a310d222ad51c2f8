import { escapeControls } from '@copycat/utils/internal'

/**
 * The command's environment: its output, its prompts and its environment variables.
 * @inline
 */
export interface Terminal {
  /** Environment variables. */
  readonly env: Readonly<Record<string, string | undefined>>
  /** Width in characters; undefined if the output is not a terminal, and then nothing is shortened. */
  readonly columns: number | undefined
  /** Whether the command can prompt the user for input. */
  readonly isInteractive: boolean
  /** Fires on SIGINT or SIGTERM. A command that never reads this property is ended by those signals at once. */
  readonly signal: AbortSignal
  /** Writes results to standard output. No newline is added. */
  write(text: string | Uint8Array): void
  /** Writes everything else: errors, progress, questions. */
  writeError(text: string): void
  /** Resolves with the line that the person types. */
  ask(question: string): Promise<string>
  /** From now on, `SIGHUP` calls `reload` and does not end the command. Only `copycat server` needs it. */
  onReload?(reload: () => void): void
}

/**
 * Wraps a terminal so that control characters are escaped. Clients choose paths, keys, values and names, and errors repeat them.
 * Newlines and tabs are not escaped here, so code that prints an untrusted string on one line must escape those itself.
 */
export function escapingTerminal(terminal: Terminal): Terminal {
  const escaped = (text: string): string => text.replace(/[^\n\t]+/g, escapeControls)
  return {
    env: terminal.env,
    columns: terminal.columns,
    isInteractive: terminal.isInteractive,
    // Reading `signal` changes what Ctrl+C does, so it is forwarded lazily.
    get signal() {
      return terminal.signal
    },
    write: (text) => terminal.write(escaped(String(text))),
    writeError: (text) => terminal.writeError(escaped(text)),
    ask: (question) => terminal.ask(escaped(question)),
    onReload: (reload) => terminal.onReload?.(reload),
  }
}
