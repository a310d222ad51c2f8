import { format } from 'node:util'

/** What `process.emitWarning` takes after the warning: its type, an object with options, or a function to hide in the stack. */
type WarningOptions = string | NodeJS.EmitWarningOptions | NewableFunction

const warnings: string[] = []

const record = (...parts: unknown[]): void => void warnings.push(format(...parts))

/**
 * From now on, what goes to `process.emitWarning`, `console.warn` and `console.error` is kept instead of printed. The deprecation
 * warnings of dependencies are dropped, because they differ between versions of Node.js and we can't fix them.
 */
export function recordWarnings(): void {
  process.emitWarning = recordEmitted
  console.warn = record
  console.error = record
}

function recordEmitted(warning: string | Error, options?: WarningOptions): void {
  const isDeprecation = typeOf(warning, options) === 'DeprecationWarning'
  if (isDeprecation && isEmittedByDependency()) return

  record(warning)
}

function typeOf(warning: string | Error, options?: WarningOptions): unknown {
  if (warning instanceof Error) return warning.name
  return typeof options === 'object' ? options.type : options
}

/**
 * Whether the nearest caller of `process.emitWarning`, apart from Node.js itself, is in `node_modules`. A static import of a
 * built-in module has no caller, so its warning counts as ours.
 */
function isEmittedByDependency(): boolean {
  const { stackTraceLimit } = Error
  const trace = { stack: '' }

  // Node.js's module loader alone fills the default limit.
  Error.stackTraceLimit = 50
  Error.captureStackTrace(trace, recordEmitted)
  Error.stackTraceLimit = stackTraceLimit

  const frames = trace.stack.split('\n').slice(1)
  const caller = frames.find((frame) => !/[ (](node:|<anonymous>\)$)/.test(frame))
  return caller !== undefined && /[/\\]node_modules[/\\]/.test(caller)
}

/** Returns the warnings since the last call. A test that expects warnings takes them: those that are left make it fail. */
export function takeWarnings(): string[] {
  return warnings.splice(0)
}
