import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'

const notice = `<p class="quiet" style="margin-bottom: 1rem">
This is a recording: the leader of a small shop fails, and returns.
Read about <a href="../packages/console.html">the console</a>, or go back to <a href="../">the manual</a>.</p>`

/** Writes the page of the console to `directory`, with a recording in place of its server. */
export function writeConsoleDemo(root: string, directory: string): void {
  cpSync(path.join(root, 'packages/console/page'), directory, {
    recursive: true,
    filter: (file) => !/(login\.\w+|\.ts|\.json)$/.test(file),
  })
  for (const name of ['replay.js', 'recording.jsonl'])
    cpSync(path.join(root, 'packages/docs/src/console-demo', name), path.join(directory, name))

  const file = path.join(directory, 'index.html')
  const page = readFileSync(file, 'utf8')
  const withoutLogin = page.replace(/<form id="login".*?<header hidden>/s, '<header>')
  writeFileSync(file, withoutLogin.replace('src="login.js"', 'src="replay.js"').replace('<main hidden>', `<main>\n${notice}`))
}
