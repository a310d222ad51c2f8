import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { execa } from 'execa'

/**
 * Writes a package's software bill of materials to `dist/sbom.cdx.json`.
 * @param {string} folder absolute path of the package.
 */
export async function writeSbom(folder) {
  const { stdout } = await execa({ cwd: folder })`pnpm --filter=. sbom --sbom-format=cyclonedx --prod --lockfile-only`
  const msgpackr = JSON.parse(readFileSync(path.join(folder, '../serializer/node_modules/msgpackr/package.json'), 'utf8'))
  const sbom = withBundled(JSON.parse(stdout), '@copycat/serializer', msgpackr)
  writeFileSync(path.join(folder, 'dist/sbom.cdx.json'), JSON.stringify(sbom))
}

/**
 * Adds a bundled library, which pnpm leaves out because it is only a development dependency. The list of a package that does not
 * install `host` stays as it is.
 * @param host the name of the package whose build contains the library.
 */
export function withBundled(sbom, host, { name, version, license }) {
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
