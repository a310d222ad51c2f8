/** The type name of a state machine that a server runs directly, not as a resource. */
// Decides replicated state.
export const machineType = 'state-machine'

/** The wildcard operation name for the default handler. */
// Decides replicated state.
export const anyOperation = '*'

/**
 * Suffix of an operation name that marks support for transactions. Members announce it as a separate operation, because a release
 * can add a `check` to an existing operation.
 */
// Decides replicated state.
export const withCheck = '+check'
