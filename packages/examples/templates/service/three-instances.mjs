// Runs three instances on this machine, for development. Ctrl+C ends them all. The first time, they wait for this command:
//   npx copycat init --members 127.0.0.1:5001 --secret-file data/secret
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'

mkdirSync('data', { recursive: true })
if (!existsSync('data/secret')) writeFileSync('data/secret', randomBytes(32).toString('hex'), { mode: 0o600 })

const shared = {
  COPYCAT_MEMBERS: '127.0.0.1:5001,127.0.0.1:5002,127.0.0.1:5003',
  COPYCAT_SECRET: readFileSync('data/secret', 'utf8'),
}

for (const id of [1, 2, 3]) {
  const own = { COPYCAT_ID: String(id), COPYCAT_DATA_DIR: `data/${id}`, PORT: String(8000 + id) }
  const env = { ...process.env, ...shared, ...own }
  const child = spawn(process.execPath, ['--max-semi-space-size=8', 'service.mjs'], { env, stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal))
}
