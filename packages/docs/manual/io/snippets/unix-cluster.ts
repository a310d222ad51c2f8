import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { CopycatClient, CopycatReplica, DistributedMap, Storage } from '@copycat/all'
import { silentLogger } from '@copycat/utils'
import { UnixTransport } from './unix-transport.ts'

const folder = mkdtempSync(`${tmpdir()}/unix-`)
const logger = silentLogger

// #region cluster
const members = [1, 2, 3].map((id) => ({ id, host: folder, port: id }))
const replicas = await Promise.all(
  members.map(({ id }) =>
    CopycatReplica.open({
      memberId: id,
      members,
      transport: new UnixTransport(),
      storage: new Storage({ directory: `${folder}/data-${id}` }),
      resources: [DistributedMap],
      logger,
    }),
  ),
)
const client = await CopycatClient.open({ members, transport: new UnixTransport(), logger })
const prices = await client.create('/prices', DistributedMap<string, number>)
await prices.set('tea', 3)
// #endregion cluster

assert.equal(await prices.get('tea'), 3)
await client.close()
await Promise.all(replicas.map((replica) => replica.close()))
rmSync(folder, { recursive: true })
