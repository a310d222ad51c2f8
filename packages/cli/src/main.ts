#!/usr/bin/env node
import nodeModule from 'node:module'
import { ask, columnsOf } from './input.ts'

/** The signals that end a command, with their conventional exit codes (128 + signal number). */
const signals = { SIGINT: 130, SIGTERM: 143 } as const

/**
 * A second signal within this many milliseconds is ignored, because npm forwards the signal that the terminal has already sent.
 */
const sameSignal = 1_000

/** Installs handlers so that the first SIGINT or SIGTERM only aborts the returned signal. A second one exits at once. */
function endOnSignals(): AbortSignal {
  const ending = new AbortController()
  let since: number | undefined
  for (const [name, code] of Object.entries(signals)) {
    process.on(name, () => {
      if (since !== undefined && performance.now() - since >= sameSignal) process.exit(code)
      since ??= performance.now()
      ending.abort()
    })
  }
  return ending.signal
}

let ending: AbortSignal | undefined
// The reader of a pipe may leave early, as `head` does.
process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1))
// A full log disk or a dead reader must not stop a server. Node.js drops the line, and tries the next one again.
process.stderr.on('error', () => {})

async function main(): Promise<void> {
  // The cache only covers what is loaded after this call. Deno has none.
  nodeModule.enableCompileCache?.()
  const { runCli } = await import('./run-cli.ts')

  process.exitCode = await runCli(process.argv.slice(2), {
    env: process.env,
    columns: columnsOf(process.stdout),
    isInteractive: process.stdin.isTTY && process.stderr.isTTY,
    get signal() {
      ending ??= endOnSignals()
      return ending
    },
    write: (text) => void process.stdout.write(text),
    writeError: (text) => void process.stderr.write(text),
    ask: (question) => ask(question, () => process.exit(signals.SIGINT)),
    onReload: (reload) => void process.on('SIGHUP', reload),
  })
}

void main()
