/** What members tell each other while one of them drains. On the wire: a u8 with one bit for each field, lowest first. */
export interface DrainStatus {
  /** Whether the sender will close as soon as it may, so that no other member can count on its vote. */
  readonly isLeaving: boolean
  /** Whether a client of the sender is draining. A replica's own client counts too. */
  readonly hasWork: boolean
  /** Whether the sender's own client may have work, for which it would need a majority if it began to drain. */
  readonly isBusy: boolean
}

export function encodeDrainStatus({ isLeaving, hasWork, isBusy }: DrainStatus): Uint8Array {
  return Uint8Array.of((isLeaving ? 1 : 0) | (hasWork ? 2 : 0) | (isBusy ? 4 : 0))
}

/** Ignores further bits and bytes, so that a later release can add some. */
export function decodeDrainStatus([bits = 0]: Uint8Array): DrainStatus {
  return { isLeaving: (bits & 1) !== 0, hasWork: (bits & 2) !== 0, isBusy: (bits & 4) !== 0 }
}
