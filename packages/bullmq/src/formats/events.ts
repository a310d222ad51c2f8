import { countField, type FieldCodec, recordField, textField } from '@copycat/kit'

/** Consecutive events of one queue, all caused by the same command. */
export interface EventBatch {
  /** Later batches have higher ids. */
  readonly id: number
  readonly count: number
  /** The events, each as {@link encodeEvent} returns it. */
  readonly text: string
}

export const eventBatchField: FieldCodec<EventBatch> = recordField<EventBatch>({
  id: countField,
  count: countField,
  text: textField,
})

/**
 * Encodes an event as the lengths of its parts, followed by the parts: `6,5,1;activejobId7`. JSON would not do, because its
 * escapes can make an event six times as long as the command that caused it, and too large to deliver.
 * @param parts the event's name, then alternating field names and values.
 */
export function encodeEvent(parts: readonly string[]): string {
  let lengths = ''
  let text = ''
  for (const part of parts) {
    lengths += lengths === '' ? part.length : `,${part.length}`
    text += part
  }
  return `${lengths};${text}`
}

/** @returns the parts of each event in the `text` of a batch. */
export function decodeEvents(text: string): string[][] {
  const events: string[][] = []
  for (let offset = 0; offset < text.length;) {
    const end = text.indexOf(';', offset)
    const lengths = text.slice(offset, end).split(',')
    offset = end + 1

    const parts: string[] = []
    for (const length of lengths) {
      parts.push(text.slice(offset, offset + Number(length)))
      offset += Number(length)
    }
    events.push(parts)
  }

  return events
}
