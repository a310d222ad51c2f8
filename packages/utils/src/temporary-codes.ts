/**
 * The codes of errors whose cause can pass without a change to the call. The codes of all packages are listed here, because an
 * error that arrives from another process or thread keeps its code, but not always its class.
 */
export const temporaryCodes: ReadonlySet<string> = /* @__PURE__ */ new Set([
  // The cluster is busy, full, or cannot be reached.
  'COPYCAT_TIMEOUT',
  'COPYCAT_OVERLOADED',
  'COPYCAT_QUOTA',
  'COPYCAT_NOT_LEADER',
  'COPYCAT_TRANSFER',
  'COPYCAT_STALE_COPY',
  'COPYCAT_TRANSPORT_CONNECT_FAILED',
  'COPYCAT_TRANSPORT_CONNECT_TIMEOUT',
  'COPYCAT_TRANSPORT_CONNECTION_CLOSED',
  // The client renews its session, or gets a new one.
  'COPYCAT_SESSION_SUSPENDED',
  'COPYCAT_SESSION_EXPIRED',
  // A rolling update has not reached every member yet.
  'COPYCAT_UNKNOWN_RESOURCE',
  'COPYCAT_UNKNOWN_OPERATION',
  'COPYCAT_TYPE_ACTIVATING',
  // A defined resource is being migrated, or its handler ran out of time, perhaps only because the process was paused.
  'COPYCAT_MIGRATING',
  'COPYCAT_HANDLER_TIMEOUT',
  // Somebody else holds it for now.
  'COPYCAT_RESOURCE_HELD',
  'COPYCAT_STORAGE_LOCKED',
  'COPYCAT_TRANSPORT_ADDRESS_IN_USE',
])
