/** Something that happened on the network. The chart of a failed run shows the last of them. */
export interface NetworkEvent {
  /** Time of arrival or loss, in virtual microseconds. */
  readonly at: number
  /** Time of sending, in virtual microseconds. */
  readonly sentAt: number
  /** Names of processes. */
  readonly from: string
  readonly to: string
  /** `bytes` is a chunk of a stream: the network does not see the messages in it. */
  readonly kind: 'request' | 'response' | 'failure' | 'message' | 'connect' | 'close' | 'bytes'
  /** Type of the message; 0 where there is none. */
  readonly type: number
  /** Length in bytes. */
  readonly bytes: number
  readonly fate: 'delivered' | 'dropped'
}

/** Called with every event. */
export type NetworkTap = (event: NetworkEvent) => void
