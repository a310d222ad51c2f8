import type { FunctionCost } from './callgrind-file.ts'

/** Where the instructions of a run went. A function is charged with the built-in and native code that it calls. */
export interface Breakdown {
  /** Copycat and the workload, with Node.js. */
  readonly product: number
  /** The simulated network, disk and clock. */
  readonly simulation: number
  /** It varies by a factor of ten, depending on whether a full collection falls into the window. */
  readonly collector: number
  /** A process that runs for long hardly compiles, so this is only what the warm-up has left. */
  readonly compiler: number
  /** The cost of each function of the product. What it spends in a function of C++ has an entry of its own. */
  readonly functions: ReadonlyMap<string, number>
}

const simulatedCode = /packages\/(testing|transport-local)\/|memory-file-system/
const compilerCode = /Runtime_(Optimize|Compile|StartMaglev|StartTurbofan|BytecodeBudget|NotifyDeoptimized)/
/** It runs JavaScript, which is counted under its own name. */
const microtaskLoop = /RunMicrotasks/
const collectorCode = /^v8::internal::(Heap::PerformGarbageCollection|IncrementalMarking::Step)\(/
const exit = /ReallyExit/

const isAddress = (name: string): boolean => name.startsWith('0x')

/** Drops the namespaces and the parameters from the name of a function in C++. */
const shortName = (name: string): string => /(\w+)[(<]/.exec(name)?.[1] ?? name

/** @param functionAt names the JavaScript function at an address. */
export function breakDown(
  costs: ReadonlyMap<string, FunctionCost>,
  functionAt: (address: number) => string | undefined,
): Breakdown {
  const functions = new Map<string, number>()
  let total = 0
  let simulation = 0
  let collector = 0
  let compiler = 0

  function charge(name: string, count: number): void {
    if (simulatedCode.test(name)) simulation += count
    else functions.set(name, (functions.get(name) ?? 0) + count)
  }

  for (const [address, { own, calls }] of costs) {
    total += own
    for (const [callee, count] of calls) if (collectorCode.test(callee)) collector += count

    const name = isAddress(address) ? functionAt(Number(address)) : undefined
    if (name === undefined) continue

    charge(name, own)
    for (const [callee, count] of calls) {
      if (isAddress(callee) || microtaskLoop.test(callee)) continue

      if (exit.test(callee)) total -= count
      else if (compilerCode.test(callee)) compiler += count
      else charge(`${name} > ${shortName(callee)}`, count)
    }
  }

  return { product: total - simulation - collector - compiler, simulation, collector, compiler, functions }
}
