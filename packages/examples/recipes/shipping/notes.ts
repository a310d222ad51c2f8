// A small product that ships with Copycat inside. It stores notes, and reads its settings from `notes.json`.
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
// #region imports
import { type CopycatInstance, DistributedMap, drainOnSignals, openCopycat } from '@copycat/all'
import { AdminClient } from '@copycat/client'
import { serveConsole } from '@copycat/console'
// #endregion imports

interface Config {
  readonly dataDir: string
  readonly address: string
  readonly join?: string
  readonly port: number
  readonly consoleToken: string
}

const config = JSON.parse(readFileSync('notes.json', 'utf8')) as Config

async function main([action, id, flag]: readonly string[]): Promise<void> {
  // #region glue
  const { dataDir, address, join = false } = config
  if (action === 'setup') return (await openCopycat({ dataDir, address, bootstrap: 'single' })).close()
  if (action === 'start') return serve(await openCopycat({ dataDir, address, join }))
  await using copycat = await openCopycat({ dataDir, role: 'client', waitForCluster: false })
  if (action === 'token') return console.log(await copycat.joinToken())
  // #endregion glue
  // #region members
  await using admin = new AdminClient(copycat.connection)
  if (action === 'remove') await admin.remove(Number(id), { force: flag === '--force' })
  const reports = (await admin.reports()).flatMap(({ report }) => report ?? [])
  const [report] = reports.toSorted((a, b) => b.lastApplied - a.lastApplied)
  for (const member of report?.members ?? []) console.log(member.id, member.type, `${member.host}:${member.port}`)
  // #endregion members
}

async function serve(copycat: CopycatInstance): Promise<void> {
  const notes = await copycat.create('/notes', DistributedMap<string, string>)
  const server = createServer((request, response) => {
    const { method, url = '/' } = request
    const answer = method === 'PUT' ? text(request).then(async (note) => void (await notes.set(url, note))) : notes.get(url)
    answer.then(
      (note) => response.end(note),
      () => response.writeHead(503).end(),
    )
  })
  // #region console
  const page = await serveConsole({ ...copycat.connection, token: config.consoleToken })
  // #endregion console
  copycat.onFailure((failure) => console.error(`Notes has stopped working: ${failure.message}`))
  drainOnSignals(copycat, { before: () => new Promise((closed) => server.close(closed)) })
  server.listen(config.port, '127.0.0.1', () => console.log(`Notes is ready. Its console is at ${page.url}`))
}

main(process.argv.slice(2)).catch((error: Error & { code?: string }) => {
  console.error(`${error.code}: ${error.message}`)
  process.exitCode = 1
})
