import { strictEqual } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DistributedJobQueue, DistributedMap, livenessHandler, openCopycat, readinessHandler } from '@copycat/all'

const project = mkdtempSync(join(tmpdir(), 'open-copycat-'))
process.chdir(project)

// #region open
const copycat = await openCopycat()
const mails = await copycat.create('/mails', DistributedJobQueue)
// #endregion open
await mails.add('ada@example.org')
await copycat.close()

// #region probes
const early = await openCopycat({ waitForCluster: false })
const live = livenessHandler(early)
const ready = readinessHandler(early)
const server = createServer((request, response) => (request.url === '/live' ? live : ready)(request, response))

const settings = await early.create('/settings', DistributedMap) // waits for the cluster
// #endregion probes
strictEqual(await settings.size(), 0)
server.close()
await early.close()
rmSync(project, { recursive: true })
