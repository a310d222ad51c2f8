import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core'
import { pack } from '@copycat-tooling/release'
import { publint } from 'publint'
import { formatMessage } from 'publint/utils'
import { measureInstall, maxMegabytes, sizeFaults } from './install-sizes.ts'
import { instrumentFaults } from './instrument-faults.ts'
import { unreachedDeclarations } from './unreached-declarations.ts'

/** What npm and bundlers will say of a tarball. */
async function publishFaults(tarball: Uint8Array): Promise<string[]> {
  const buffer = tarball.buffer.slice(tarball.byteOffset, tarball.byteOffset + tarball.byteLength) as ArrayBuffer
  const { messages, pkg } = await publint({ pack: { tarball: buffer }, strict: true })
  return messages
    .filter(({ type }) => type !== 'suggestion')
    .map((message) => `publint: ${formatMessage(message, pkg) ?? message.code}`)
}

/** What TypeScript will make of the types of a tarball. */
async function typeFaults(tarball: Uint8Array): Promise<string[]> {
  const analysis = await checkPackage(createPackageFromTarballData(tarball))
  if (analysis.types === false) return ['attw: has no types']

  // The resolution `node10` doesn't read `exports`, so it finds no subpaths. TypeScript 7 doesn't have it.
  const problems = analysis.problems.filter((problem) => problem.kind !== 'NoResolution' || problem.resolutionKind !== 'node10')
  return problems.map((problem) => {
    const place = 'entrypoint' in problem ? ` at ${problem.entrypoint}` : ''
    const kind = 'resolutionKind' in problem ? ` (${problem.resolutionKind})` : ''
    return `attw: ${problem.kind}${place}${kind}`
  })
}

/** Looks at every package as npm, bundlers and TypeScript will. */
async function main(): Promise<void> {
  const root = path.resolve(import.meta.dirname, '../../..')
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-pack-'))
  let faults = 0

  try {
    const tarballs = pack(root, directory)
    for (const [folder, file] of tarballs) {
      const tarball = new Uint8Array(readFileSync(file))
      const files = createPackageFromTarballData(tarball)
      const found = [
        ...(await publishFaults(tarball)),
        ...(await typeFaults(tarball)),
        ...instrumentFaults(files),
        ...['LICENSE', 'dist/NOTICE', 'dist/sbom.cdx.json']
          .filter((name) => !files.fileExists(`/node_modules/${files.packageName}/${name}`))
          .map((name) => `has no ${name}`),
        ...unreachedDeclarations(files).map((file) => `no entry point reaches ${file}`),
      ]

      for (const fault of found) console.log(`${folder}  ${fault}`)
      faults += found.length
    }

    for (const [folder, limit] of Object.entries(maxMegabytes)) {
      const size = await measureInstall(root, path.join(directory, folder), folder)
      console.log(`@copycat/${folder} installs ${size.toFixed(2)} MB of at most ${limit}`)
      const found = sizeFaults(size, limit)
      for (const fault of found) console.log(`${folder}  ${fault}`)
      faults += found.length
    }

    console.log(`${tarballs.size} packages: ${faults} faults`)
    if (tarballs.size === 0) faults += 1
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }

  process.exitCode = faults === 0 ? 0 : 1
}

await main()
