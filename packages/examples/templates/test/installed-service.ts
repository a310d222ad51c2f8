import { execFile } from 'node:child_process'
import { cpSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { template } from './supervisors.ts'

/** Copies the service template to a folder and installs Copycat there, as the README describes. */
export async function installService(project: string): Promise<void> {
  cpSync(template, project, { recursive: true })
  const cwd = path.resolve(template, '../../../..')
  await promisify(execFile)('npm', ['run', 'install-into', project, 'all', 'metrics'], { cwd })
}

/** Sends a request such as `GET /ready`. @returns the status and the text of the answer. */
export async function ask(port: number, request: string): Promise<string> {
  const [method, url] = request.split(' ') as [string, string]

  // Docker's proxy accepts connections before the service listens, and `fetch` can then wait for ever.
  const response = await fetch(`http://127.0.0.1:${port}${url}`, { method, signal: AbortSignal.timeout(60_000) })
  return `${response.status} ${(await response.text()).trim()}`
}
