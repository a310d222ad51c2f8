import type { Member } from '@copycat/protocol'
import {
  choiceField,
  countField,
  encodeField,
  type FieldCodec,
  flagField,
  optionalField,
  rangeField,
  recordField,
  textField,
} from '@copycat/protocol/codecs'
import { decodeMessage } from '@copycat/protocol/internal'
import type { MemberId } from '@copycat/utils'
import type { Incarnation, LogPosition, Server } from '@copycat/raft-types'

/** Asks to make a server a member. It comes from an operator, or from that server itself. */
export interface JoinRequest {
  readonly type: 'join'
  /** The server, at the address where others reach it. */
  readonly member: Member
  readonly role: Server['role']
  /** The member that the server replaces, or 0 for none. */
  readonly replaces: MemberId
  /** Identifies the joining server if it sends the request itself. Absent if an operator does. */
  readonly requester?: Requester | undefined
}

/** A server that asks whether it is a member, and wants to be one. */
export interface Requester {
  readonly incarnation: Incarnation
  /** Whether the server may join even under a removed id, because it was just started with `join: true`. */
  readonly isNew: boolean
  /** The newest configuration entry in the requester's log that lists the requester. Absent if there is none. */
  readonly listedAt?: LogPosition | undefined
}

/** Asks to promote, demote or remove a member. */
export interface RoleRequest {
  readonly type: 'role'
  readonly id: MemberId
  readonly role: Server['role'] | 'removed'
  /** Whether the receiver should make itself the only voter. It is handled locally, so it is never encoded. */
  readonly isForced?: boolean
}

/** A request to change the members. It names the desired result, so it is safe to repeat. */
export type MembershipRequest = JoinRequest | RoleRequest

/** The leader's answer: either the change is done, or the reason why it is not done yet. */
export type MembershipAnswer = { readonly isDone: true } | { readonly isDone: false; readonly reason: string }

const memberId = rangeField(0, 0xffff_ffff)

const joinRequest = recordField<JoinRequest>({
  type: choiceField(['join']),
  member: recordField<Member>({ id: memberId, host: textField, port: rangeField(0, 0xffff) }),
  role: choiceField(['voter', 'learner']),
  replaces: memberId,
  requester: optionalField(
    recordField<Requester>({
      incarnation: textField,
      isNew: flagField,
      listedAt: optionalField(recordField<LogPosition>({ index: countField, term: countField })),
    }),
  ),
})

const roleRequest = recordField<Omit<RoleRequest, 'isForced'>>({
  type: choiceField(['role']),
  id: memberId,
  role: choiceField(['voter', 'learner', 'removed']),
})

const request: FieldCodec<MembershipRequest> = {
  write: (out, value) => {
    flagField.write(out, value.type === 'join')
    if (value.type === 'join') joinRequest.write(out, value)
    else roleRequest.write(out, value)
  },
  read: (input) => {
    const isJoin = flagField.read(input)
    return isJoin ? joinRequest.read(input) : roleRequest.read(input)
  },
}

export function encodeMembershipRequest(value: MembershipRequest): Uint8Array {
  return encodeField(request, value)
}

/** @throws {ProtocolError} */
export function decodeMembershipRequest(bytes: Uint8Array): MembershipRequest {
  return decodeMessage(request, bytes, 'a message about members')
}

/** Encodes the answer as one string: the reason why the change is not done, or an empty string if it is. */
export function encodeMembershipAnswer(answer: MembershipAnswer): Uint8Array {
  return encodeField(textField, answer.isDone ? '' : answer.reason)
}

/** @throws {ProtocolError} */
export function decodeMembershipAnswer(bytes: Uint8Array): MembershipAnswer {
  const reason = decodeMessage(textField, bytes, 'a message about members')
  return reason === '' ? { isDone: true } : { isDone: false, reason }
}
