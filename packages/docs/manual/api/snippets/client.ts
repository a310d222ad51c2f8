import assert from 'node:assert/strict'
import { CopycatClient } from '@copycat/core'
import { CopycatReplica } from '@copycat/replica'
import { DistributedLock } from '@copycat/resources-coordination'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'

const network = new LocalNetwork()
const replica = await CopycatReplica.open({
  memberId: 1,
  members: [{ id: 1, host: 'server-1', port: 5001 }],
  transport: new LocalTransport({ network }),
  storage: new Storage({ level: 'MEMORY' }),
  resources: [DistributedLock],
})

// #region open
const copycat = await CopycatClient.open({
  members: ['server-1:5001'],
  transport: new LocalTransport({ network }),
})
// #endregion open

// #region lease
copycat.session.lease.signal.addEventListener('abort', () => console.log('the session may have expired'))
if (copycat.session.lease.isValid()) console.log('the session is open')
// #endregion lease

assert.equal(copycat.session.state, 'CONNECTED')
assert.equal(copycat.session.lease.isValid(), true)
await copycat.close()
await replica.close()
