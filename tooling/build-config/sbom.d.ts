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

/** Adds a library that the build of the package `host` contains. */
export declare function withBundled(sbom: Sbom, host: string, library: BundledLibrary): Sbom
