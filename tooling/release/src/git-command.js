#!/usr/bin/env node
import { existsSync } from 'node:fs'

// The `copycat` command of an install from a Git URL. It exists before the build, because without it, `npx copycat` would
// download whatever package has that name.

const main = new URL('../../../dist/node_modules/@copycat/cli/dist/main.js', import.meta.url)

if (existsSync(main)) {
  await import(main.href)
} else {
  console.error('Copycat was not built, because npm ran no scripts. Run `npm ci --ignore-scripts=false`, or use install-into.')
  process.exitCode = 1
}
