import { recordHeaderBytes } from '@copycat/protocol/wire'

/** The header of a record with the session 0, under which a leader logs its own commands. */
export const leaderHeader: Uint8Array = new Uint8Array(recordHeaderBytes)
