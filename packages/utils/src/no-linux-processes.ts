import type { LocalProcesses } from './context.ts'

/** Takes the place of `linux-processes.ts` in a browser's bundle, through `imports` in package.json. */
export function linuxProcesses(): LocalProcesses | undefined {
  return undefined
}
