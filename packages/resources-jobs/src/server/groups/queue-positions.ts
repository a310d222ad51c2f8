import { countField, type FieldCodec, numberKey, recordField, signedField } from '@copycat/kit'
import { type JobRecord, priorityBound } from '../../formats/job-records.ts'

/** The sort key that a waiting job of a group has among the ready jobs, once it is ready. */
export interface QueuePosition {
  readonly id: number
  readonly priority: number
  /** Sequence number that orders the job among the ready jobs of the same priority. */
  readonly turn: number
}

export const positionField: FieldCodec<QueuePosition> = recordField<QueuePosition>({
  id: countField,
  priority: signedField,
  turn: countField,
})

/** Sort key of a waiting job within its group: a job that blocks the ordered group comes first, then by priority and place. */
export function rankInGroup({ spec: { priority }, place, keepsGroup }: JobRecord): string {
  return numberKey(keepsGroup ? 0 : 1 + priority + priorityBound).slice(-5) + numberKey(place)
}
