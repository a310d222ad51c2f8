/** The code revision and operations of one state machine type: either those a member supports, or those the cluster enabled. */
export interface TypeCapabilities {
  /** The newest code revision (version of the state machine's behaviour). The code can also run all older ones. */
  readonly revision: number
  /** For each operation name, the code revision that introduced it (its `since`). `*` stands for the default handler. */
  readonly operations: ReadonlyMap<string, number>
}

/** Capabilities by type: the name of a resource type, and `state-machine` for a state machine that a server runs directly. */
export type Capabilities = ReadonlyMap<string, TypeCapabilities>

/**
 * Why a type cannot be created, or an operation cannot be used yet. The keys are `TYPE` and `TYPE OPERATION`. `isActivating`
 * means that all members support the type, so the leader only has to log that.
 */
export type UnavailableReasons = ReadonlyMap<string, { readonly message: string; readonly isActivating?: boolean }>

/**
 * The operations of `code` that may be used while the cluster runs the code revision `revision`.
 * @experimental
 */
export function capabilitiesAt(revision: number, code: TypeCapabilities): TypeCapabilities {
  return { revision, operations: new Map([...code.operations].filter(([, since]) => since <= revision)) }
}

/**
 * The newest revision of Copycat: of what all resources share, and of the built-in types, which the cluster switches with it.
 * @experimental
 */
export const copycatCode: { readonly type: string; readonly revision: number } = { type: 'copycat', revision: 4 }

/**
 * The revision of {@link copycatCode} among the active ones.
 * @experimental
 */
export function copycatRevisionOf(active: Capabilities): number {
  return active.get(copycatCode.type)?.revision ?? 1
}
