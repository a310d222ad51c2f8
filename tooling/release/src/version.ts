import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { versionOf } from './tarballs.ts'

// Runs after `changeset version`, and writes the new version into the files that name it beside the manifests.

const root = path.resolve(import.meta.dirname, '../../..')
const constant = path.join(root, 'packages/raft/src/base/version.ts')

const others = [
  'package.json',
  'packages/docs/manual/operations/kubernetes.md',
  'packages/examples/starters/resource/package.json',
  'packages/examples/starters/transport/package.json',
  'packages/examples/templates/README.md',
  'packages/examples/templates/cluster/kubernetes.yaml',
].map((name) => path.join(root, name))

const previous = /'(.+)'/.exec(readFileSync(constant, 'utf8').split('=').at(-1)!)![1]!
for (const file of [constant, ...others]) writeFileSync(file, readFileSync(file, 'utf8').replaceAll(previous, versionOf(root)))
