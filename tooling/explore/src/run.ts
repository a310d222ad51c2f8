import type { StepDescription } from './cluster-model.ts'
import type { Options } from './options.ts'
import { replay } from './replay.ts'
import { search } from './search.ts'
import type { World } from './worlds.ts'

export { replay, search }

type Print = (line: string) => void

/** Searches the worlds, or repeats a path. @returns whether no promise was broken. */
export function run(options: Options, print: Print): boolean {
  const { worlds, steps } = options
  if (steps === undefined) return worlds.map((world) => explore(world, options, print)).every((isSound) => isSound)

  const promise = replay(worlds[0]!, steps, (told) => tell(told, print), options.only)
  print(promise === undefined ? 'No promise is broken.' : `BROKEN: ${promise}`)
  return promise === undefined
}

/** @returns whether no promise was broken. */
function explore(world: World, { depth: maxDepth, minutes, only, mutant }: Options, print: Print): boolean {
  const started = Date.now()
  for (const { depth, states, transitions, committed, isComplete, violation } of search(world, only)) {
    const seconds = (Date.now() - started) / 1_000
    const found = `${states} states, ${transitions} transitions, up to ${committed} committed entries`
    print(`${world.name}: depth ${depth}, ${found}, ${seconds.toFixed(1)} s${isComplete ? ', complete' : ''}`)

    if (violation !== undefined) {
      print(`\nBROKEN: ${violation.promise}\n`)
      for (const told of violation.steps) tell(told, print)

      const codes = violation.steps.map(({ code }) => code).join(' ')
      const choices = [mutant === undefined ? '' : ` --mutant ${mutant}`, only === undefined ? '' : ` --only '${only}'`].join('')
      print(`\npnpm -F explore start --world ${world.name}${choices} --steps '${codes}'`)
      return false
    }
    if (depth >= maxDepth || seconds > minutes * 60) break
  }

  return true
}

function tell({ code, lines }: StepDescription, print: Print): void {
  print(code)
  for (const line of lines) print(`    ${line}`)
}
