/** How often each network fault really happened. A run without any fault proves nothing. */
export interface FaultCounts {
  /** Raft messages that were lost. */
  losses: number
  /** Raft messages that arrived twice. */
  duplicates: number
  /** Old Raft messages that were delivered again. */
  replays: number
  /** Raft messages that arrived out of order. */
  reorders: number
  /** Links that were cut. */
  cuts: number
  /** Packets that were sent over a cut link and held there. */
  heldByCut: number
  /** Times that a link was clogged: it held back all packets for a while. */
  clogs: number
  /** Connections that were reset, counted at the side that received the reset. */
  connectionsReset: number
  /** Connections that silently lost one endpoint or the network path, without a reset. */
  connectionsLost: number
  /** Connections that were closed because nothing arrived for too long. */
  heartbeatsMissed: number
  /** Connections that were closed because the receiver did not read. */
  overflows: number
  connectsRefused: number
  connectsTimedOut: number
  /** Chunks that contain only a part of one write. */
  chunksSplit: number
  chunksCorrupted: number
  /** Times when a receiver stopped reading for a while. */
  stuckWindows: number
}

/** Counts that are all 0. */
export function noFaults(): FaultCounts {
  return {
    losses: 0,
    duplicates: 0,
    replays: 0,
    reorders: 0,
    cuts: 0,
    heldByCut: 0,
    clogs: 0,
    connectionsReset: 0,
    connectionsLost: 0,
    heartbeatsMissed: 0,
    overflows: 0,
    connectsRefused: 0,
    connectsTimedOut: 0,
    chunksSplit: 0,
    chunksCorrupted: 0,
    stuckWindows: 0,
  }
}
