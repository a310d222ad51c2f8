// Runs three instances on this machine, for development. Ctrl+C ends them all.
import { spawn } from 'node:child_process'

for (const id of [1, 2, 3]) {
  const own = { COPYCAT_ID: String(id), COPYCAT_DATA_DIR: `data/${id}`, PORT: String(8000 + id) }
  const env = { ...process.env, COPYCAT_MEMBERS: '127.0.0.1:5001,127.0.0.1:5002,127.0.0.1:5003', ...own }
  const child = spawn(process.execPath, ['--max-semi-space-size=8', 'service.mjs'], { env, stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal))
}
