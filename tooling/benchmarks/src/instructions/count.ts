import { execFile } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { type Breakdown, breakDown } from './breakdown.ts'
import { parseCallgrind } from './callgrind-file.ts'
import { CodeMap } from './code-map.ts'

const callgrindOptions = [
  '--tool=callgrind',
  '--instr-atstart=no',
  '--callgrind-out-file=counts',
  '--compress-strings=no',
  // Charges V8's built-in code, such as that of Map, to its caller.
  '--fn-skip=Builtins_*',
]

const v8Options = [
  // One thread and fixed seeds, so that each run does the same.
  '--predictable',
  '--random-seed=1',
  '--hash-seed=1',
  // A fifth of the usual thresholds, because Valgrind makes the warm-up slow too.
  '--invocation-count-for-maglev=80',
  '--invocation-count-for-turbofan=600',
  // Otherwise V8 runs a copy of its built-in code, which has no names.
  '--no-short-builtin-calls',
  '--perf-basic-prof',
  '--perf-basic-prof-path=.',
]

/** Runs a workload under Callgrind, and counts what follows its warm-up. */
export async function count(workload: string, nodeOptions: readonly string[]): Promise<Breakdown> {
  await using directory = await mkdtempDisposable(path.join(tmpdir(), 'copycat-instructions-'))
  const read = (file: string): Promise<string> => readFile(path.join(directory.path, file), 'utf8')

  const subject = [process.execPath, ...v8Options, ...nodeOptions, path.join(import.meta.dirname, 'subject.ts'), workload]
  const run = promisify(execFile)('valgrind', [...callgrindOptions, ...subject], { cwd: directory.path })
  await run

  const code = new CodeMap(await read(`perf-${run.child.pid}.map`))
  return breakDown(parseCallgrind(await read('counts')), (address) => code.functionAt(address))
}
