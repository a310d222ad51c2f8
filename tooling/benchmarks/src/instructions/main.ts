// Counts the processor's instructions for one operation on a client and three members. Unlike a time, the count barely
// moves on a busy machine. It leaves out system calls, encryption and cache misses.
import { parseArgs } from 'node:util'
import { loadingFrom } from '../load/other-checkout.ts'
import { findProgram } from '../systems/programs.ts'
import { whole } from '../table.ts'
import { count } from './count.ts'
import { workloads } from './workloads.ts'

const usage = `pnpm instructions [options] [${Object.keys(workloads).join('|')} ...]
  --against DIR    also count another checkout, which must be installed and built
  --functions N    also list the N functions that cost most`

/** Counts a workload in one build, and prints the result. @returns the product's instructions. */
async function report(name: string, checkout: string | undefined, listed: number): Promise<number> {
  const { operations, countedCalls } = workloads[name]!
  const each = (instructions: number): string => whole(instructions / (operations * countedCalls))
  const { product, simulation, collector, compiler, functions } = await count(
    name,
    checkout === undefined ? [] : loadingFrom(checkout),
  )

  const title = checkout === undefined ? name : `${name} in ${checkout}`
  const besides = `${each(simulation)} simulating, ${each(collector)} collecting garbage and ${each(compiler)} compiling`
  console.log(`${title}: ${each(product)} instructions, besides ${besides}`)

  const costliest = [...functions].toSorted(([, a], [, b]) => b - a).slice(0, listed)
  for (const [label, instructions] of costliest) console.log(`${each(instructions).padStart(9)}  ${label}`)

  return product
}

const { values, positionals } = parseArgs({
  args: process.argv.slice(2).filter((arg) => arg !== '--'),
  options: { against: { type: 'string' }, functions: { type: 'string', default: '0' } },
  allowPositionals: true,
})
const names = positionals.length > 0 ? positionals : Object.keys(workloads)
const listed = Number(values.functions)

if (findProgram('valgrind') === undefined) {
  console.error('Valgrind is not installed: apt-get install valgrind')
  process.exitCode = 1
} else if (!names.every((name) => Object.hasOwn(workloads, name)) || !Number.isInteger(listed)) {
  console.error(usage)
  process.exitCode = 2
} else {
  for (const name of names) {
    const checkouts = values.against === undefined ? [undefined] : [undefined, values.against]
    const [ours, theirs] = await Promise.all(checkouts.map((checkout) => report(name, checkout, listed)))
    if (theirs !== undefined) console.log(`${name}: ${(ours! / theirs).toFixed(3)} times the other build`)
  }
}
