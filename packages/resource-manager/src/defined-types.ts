import { Resource, type ResourceType } from '@copycat/core'
import { DefinedStateMachine, type DefinitionCode } from '@copycat/defined-state'
import type { StateMachine } from '@copycat/state-machine'

/** The code of a type that `defineResource` has made, or undefined for any other type. */
export function definitionOf(type: ResourceType): DefinitionCode | undefined {
  return (type as { readonly '~definition'?: DefinitionCode })['~definition']
}

/** The type under which replicas store the defined resources of this name. A client that creates one starts a restore. */
export function typeWithoutDefinition(name: string): ResourceType {
  return class Defined extends Resource {
    static readonly type = name
    static readonly '~lacksDefinition' = true
    static readonly stateMachine = (): StateMachine => new DefinedStateMachine()
  }
}
