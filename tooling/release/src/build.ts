import path from 'node:path'
import { buildPackages } from './build-packages.ts'
import { publishedFolders } from './tarballs.ts'

// `pnpm build`: builds all published packages.

const root = path.resolve(import.meta.dirname, '../../..')
await buildPackages(root, publishedFolders(root))
