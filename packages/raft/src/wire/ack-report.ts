import type { AckReport } from '@copycat/consensus'
import { countField, encodeField, flagField, listField, recordField, textField } from '@copycat/protocol/codecs'
import { decodeMessage } from '@copycat/protocol/internal'
import type { AcknowledgedEntry } from '@copycat/raft-types'

const ackReport = recordField<Omit<AckReport, 'type'>>({
  term: countField,
  lastLogIndex: countField,
  lastLogTerm: countField,
  hasLostWrites: flagField,
  acknowledged: listField(recordField<AcknowledgedEntry>({ server: textField, term: countField, index: countField }), 0xffff),
})

export function encodeAckReport(message: AckReport): Uint8Array {
  return encodeField(ackReport, message)
}

/** @throws {ProtocolError} if the bytes are not a valid ack report. */
export function decodeAckReport(bytes: Uint8Array): AckReport {
  return { type: 'AckReport', ...decodeMessage(ackReport, bytes, 'an ack report') }
}
