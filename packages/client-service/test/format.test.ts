import { describeGolden, sample } from '@copycat-tooling/vitest-config/golden'
import { decodeReadIndex, decodeReadIndexRequest, encodeReadIndex, encodeReadIndexRequest } from '../src/queries/read-index.ts'
import { type ConnectionReport, decodeConnectionReport, encodeConnectionReport } from '../src/sessions/connection-report.ts'
import * as list from '../src/sessions/session-list.ts'

const session = {
  id: 300,
  client: 'c1',
  timeout: 5_000,
  age: 1.5,
  results: 2,
  events: 3,
  eventBytes: 4,
  connectedFrom: 'h:1',
  account: 'web',
  name: 'wéb-1',
  address: 'h:2',
  startedAt: 1_700_000_000_000,
}

// The messages between members that this package writes. `@copycat/raft` has the others.
describeGolden(new URL('golden/formats.json', import.meta.url), {
  'request for a read index': sample(7, encodeReadIndexRequest, decodeReadIndexRequest),
  'read index': sample(2 ** 40, encodeReadIndex, decodeReadIndex),
  'request for sessions': sample({ after: 300, limit: 5 }, list.encodeSessionListRequest, list.decodeSessionListRequest),
  sessions: sample([session, { ...session, connectedFrom: undefined }], list.encodeSessionList, list.decodeSessionList),
  'connected clients': sample<ConnectionReport>(
    { kind: 'connected', sessions: [300, 2 ** 40] },
    encodeConnectionReport,
    decodeConnectionReport,
  ),
  'end of a session': sample(300, list.encodeEndSession, list.decodeEndSession),
})
