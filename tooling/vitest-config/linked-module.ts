import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'

/**
 * Creates a module behind a link, as pnpm does for every dependency. Some versions of Node.js fail to resolve the link if the
 * last file that the thread has looked at was a socket.
 * @param folder is created. Its path must have no links.
 * @returns a function that tells whether Node.js resolves the link. Call it once, because Node.js remembers the answer.
 */
export function createLinkedModule(folder: string): () => boolean {
  const { resolve } = createRequire(path.join(folder, 'main.js'))
  const target = path.join(folder, 'target.js')
  mkdirSync(folder)
  writeFileSync(target, '')
  symlinkSync(target, path.join(folder, 'link.js'))

  // The bug needs a folder from which Node.js has resolved a module before.
  resolve('./target.js')

  return () => resolve('./link.js') === target
}
