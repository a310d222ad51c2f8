import type { NetworkEvent } from '../../env/index.ts'

/** Formats a network event as one line of the message trace in a failure report. */
export function chartLine({ from, to, kind, type, bytes, fate }: NetworkEvent): string {
  const what = kind === 'message' || kind === 'request' ? `${kind} ${type}` : kind
  return `${from} -> ${to}  ${what}, ${bytes} bytes${fate === 'dropped' ? ', lost' : ''}`
}
