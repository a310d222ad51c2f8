// A small product that ships with Copycat inside. It stores notes, and reads its settings from `notes.json`.
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { createServer, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
// #region imports
import { allResources, type CopycatInstance, DistributedMap, drainOnSignals, openCopycat, ResourceManager } from '@copycat/all'
import { AdminClient } from '@copycat/client'
import { serveConsole } from '@copycat/console'
import { recoverBackup } from '@copycat/raft/recovery'
// #endregion imports

interface Config {
  readonly dataDir: string
  readonly address: string
  readonly join?: string
  readonly port: number
  readonly consoleToken: string
}

const config = JSON.parse(readFileSync('notes.json', 'utf8')) as Config

const usage = 'Usage: notes setup | start | token | members | remove ID [--force] | backup FILE | restore FILE | recover FILE'
const commands = /^(setup|start|token|members|remove \d+( --force)?|(backup|restore|recover) .+)$/

async function main(args: readonly string[]): Promise<void> {
  if (!commands.test(args.join(' '))) throw new Error(usage)

  const [action, argument = '', flag] = args
  if (action === 'restore') return restore(argument)
  if (action === 'recover') return recover(argument)

  // #region glue
  const { dataDir, address, join = false } = config
  if (action === 'start' && join === false && !existsSync(dataDir)) throw new Error('Run `notes setup`, or check the volume')
  if (action === 'setup') {
    const member = await openCopycat({ dataDir, address, join, bootstrap: 'single' })
    return member.close()
  }
  if (action === 'start') return serve(await openCopycat({ dataDir, address, join }))

  await using copycat = await openCopycat({ dataDir, role: 'client', waitForCluster: false })
  if (action === 'token') return console.log(await copycat.joinToken())
  // #endregion glue

  if (action === 'backup') return await backUp(copycat, argument)

  // #region members
  await using admin = new AdminClient(copycat.connection)
  if (action === 'remove') await admin.remove(Number(argument), { force: flag === '--force' })

  const answers = await admin.reports()
  const reports = answers.flatMap(({ report }) => report ?? [])
  const [report] = reports.toSorted((a, b) => b.lastApplied - a.lastApplied)
  if (report === undefined) throw new Error('No box is responding. Start Notes first')

  for (const { id, type, host, port } of report.members) {
    const responding = reports.some(({ memberId }) => memberId === id)
    console.log(id, type, `${host}:${port}`, responding ? 'up' : 'not responding')
  }
  // #endregion members
}

// #region backup
async function backUp(copycat: CopycatInstance, path: string): Promise<void> {
  await using admin = new AdminClient(copycat.connection)

  // An earlier backup stays in place until the new one is complete, and backups that overlap don't share a file.
  const part = `${path}.${randomUUID()}.part`
  try {
    await using file = await open(part, 'ax', 0o600)
    await admin.backup(async (bytes, offset) => {
      if (offset === 0) await file.truncate()
      await file.appendFile(bytes)
    })
    await file.sync()
    await rename(part, path)
  } finally {
    await rm(part, { force: true })
  }
}
// #endregion backup

// #region restore
async function restore(file: string): Promise<void> {
  const { dataDir, address, join = false } = config
  // A box that has data would ignore the backup, with only a warning.
  if (existsSync(`${dataDir}/log`)) throw new Error(`Stop all boxes and move ${dataDir} aside before you restore`)

  const copycat = await openCopycat({ dataDir, address, join, bootstrap: 'single', restore: file })
  await copycat.close()
}
// #endregion restore

// #region recover
async function recover(file: string): Promise<void> {
  const directory = config.dataDir
  const { memberId } = JSON.parse(readFileSync(`${directory}/member.json`, 'utf8')) as { memberId: number }
  const { index } = await recoverBackup({ directory, memberId, file, stateMachine: new ResourceManager(allResources) })
  console.log(`Wrote ${file} with this box's data up to entry ${index}`)
}
// #endregion recover

async function serve(copycat: CopycatInstance): Promise<void> {
  const notes = await copycat.create('/notes', DistributedMap<string, string>)

  async function answer(request: IncomingMessage): Promise<string | undefined> {
    const { method, url = '/' } = request
    if (method !== 'PUT') return notes.get(url)

    await notes.set(url, await text(request))
    return undefined
  }

  const server = createServer((request, response) => {
    answer(request).then(
      (note) => response.end(note),
      () => response.writeHead(503).end(),
    )
  })

  // #region console
  const page = await serveConsole({ ...copycat.connection, token: config.consoleToken })
  // #endregion console

  copycat.onFailure((failure) => console.error(`Notes has stopped working: ${failure.message}`))
  drainOnSignals(copycat, { before: () => Promise.all([page.close(), new Promise((closed) => server.close(closed))]) })
  server.listen(config.port, '127.0.0.1', () => console.log(`Notes is ready. Its console is at ${page.url}`))
}

main(process.argv.slice(2)).catch((error: Error & { code?: string }) => {
  console.error(error.code === undefined ? error.message : `${error.code}: ${error.message}`)
  // If the start failed after Copycat had opened, Copycat would keep the process alive.
  process.exit(1)
})
