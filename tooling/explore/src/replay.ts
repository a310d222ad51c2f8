import { ClusterModel, type StepDescription } from './cluster-model.ts'
import { type OwnEvent, ownEvents, type World } from './worlds.ts'

/** On a path that is repeated, every event may happen. */
const anything = Object.fromEntries(ownEvents.map((kind) => [kind, 1])) as Record<OwnEvent, number>

/**
 * Repeats the events of a path, up to the first broken promise.
 * @param codes as {@link StepDescription} names them.
 * @param only judges only promises that begin with this text.
 * @returns the promise that is broken, if one is.
 * @throws {Error} when an event cannot happen there.
 */
export function replay(
  world: World,
  codes: readonly string[],
  print: (told: StepDescription) => void,
  only?: string,
): string | undefined {
  const model = new ClusterModel({ ...world, limits: anything }, only)
  const state = model.initial()
  for (const code of codes) {
    const { server, move } = model.find(state, code)
    print(model.tell(state, server, move))
    const promise = model.move(state, server, move)
    if (promise !== undefined) return promise
  }

  return undefined
}
