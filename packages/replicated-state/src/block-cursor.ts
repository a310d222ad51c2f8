import { recordEnd } from '@copycat/protocol/wire'
import type { LogIndex } from '@copycat/utils'
import type { Block } from '@copycat/raft-types'

/** The position in a partly applied block at which the next turn of the event loop continues. */
export interface BlockCursor {
  readonly block: Block
  /** A view of the block's body. */
  readonly view: DataView
  /** How many entries of the block are applied. */
  readonly entry: number
  /** The offset of the next entry in the body of the block. */
  readonly offset: number
}

/** Finds the entry with this index in its block. */
export function createCursor(block: Block, index: LogIndex): BlockCursor {
  const { body } = block
  const view = new DataView(body.buffer, body.byteOffset, body.length)
  const entry = index - block.firstIndex

  let offset = 0
  for (let before = 0; before < entry; before++) offset = recordEnd(view, offset)
  return { block, view, entry, offset }
}
