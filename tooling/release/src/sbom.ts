import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { filtersOf } from './tarballs.ts'

/** The parts of a CycloneDX document that are read or changed. */
export interface Sbom {
  readonly metadata: { readonly component: Component }
  readonly components: readonly Component[]
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[]
}

interface Component {
  readonly 'bom-ref': string
}

/** The package.json of a library that a build has copied into a package. */
interface BundledLibrary {
  readonly name: string
  readonly version: string
  readonly license: string
}

/** Writes each package's software bill of materials to `dist/sbom.cdx.json`, so that every tarball contains one. */
export function writeSboms(root: string, folders: readonly string[]): void {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-sbom-'))
  try {
    const options = ['--sbom-format=cyclonedx', '--prod', '--split', '--lockfile-only', `--out=${directory}/%s.json`]
    execFileSync('pnpm', ['--recursive', ...filtersOf(folders), 'sbom', ...options], { cwd: root })
    const msgpackr = readJson(path.join(root, 'packages/serializer/node_modules/msgpackr/package.json')) as BundledLibrary
    for (const folder of folders) {
      const listed = readJson(path.join(directory, `copycat-${folder}.json`)) as Sbom
      const sbom = withBundled(listed, '@copycat/serializer', msgpackr)
      writeFileSync(path.join(root, 'packages', folder, 'dist/sbom.cdx.json'), JSON.stringify(sbom))
    }
  } finally {
    rmSync(directory, { recursive: true })
  }
}

/**
 * Adds a bundled library, which pnpm leaves out because it is only a development dependency. The list of a package that does not
 * install `host` stays as it is.
 * @param host the name of the package whose build contains the library.
 */
export function withBundled(sbom: Sbom, host: string, { name, version, license }: BundledLibrary): Sbom {
  const refs = [sbom.metadata.component, ...sbom.components].map((component) => component['bom-ref'])
  const hostRef = refs.find((ref) => decodeURIComponent(ref).startsWith(`pkg:npm/${host}@`))
  if (hostRef === undefined) return sbom
  const purl = `pkg:npm/${name}@${version}`
  const component = { type: 'library', name, version, purl, 'bom-ref': purl, licenses: [{ license: { id: license } }] }
  const dependencies = sbom.dependencies.map((one) =>
    one.ref === hostRef ? { ...one, dependsOn: [...(one.dependsOn ?? []), purl] } : one,
  )
  return { ...sbom, components: [...sbom.components, component], dependencies: [...dependencies, { ref: purl, dependsOn: [] }] }
}

function readJson(file: string): unknown {
  return JSON.parse(readFileSync(file, 'utf8'))
}
