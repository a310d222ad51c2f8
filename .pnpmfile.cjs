const isOurs = (name) => name.startsWith('@copycat/')
const folderOf = (name) => name.slice('@copycat/'.length)

/** Turns the package.json of the workspace into the one that is published. */
function beforePacking(manifest) {
  const { name, version, exports = {}, dependencies, peerDependencies } = manifest
  const packed = { ...manifest, ...addressesOf(name), exports: withoutSources(exports) }
  // In the workspace, peers among our packages accept every version: `.changeset/README.md` says why.
  if (peerDependencies) packed.peerDependencies = withOurRanges(peerDependencies, () => `^${version}`)

  const target = process.env.PACK_FOR
  if (!dependencies || target === undefined || target === 'registry') return packed

  // pnpm looks for a dependency in the registry even if the project has its tarball, but takes a peer from the project.
  const peers = Object.keys(dependencies)
    .filter(isOurs)
    .map((other) => [other, version])
  packed.peerDependencies = { ...packed.peerDependencies, ...Object.fromEntries(peers) }
  // npm follows these links. Its overrides cannot name a file relative to the project.
  if (target === 'npm')
    packed.dependencies = withOurRanges(dependencies, (other) => `file:copycat-${folderOf(other)}-${version}.tgz`)
  return packed
}

/** Sources are not published. An entry point that exists only as a source, such as support for tests, is left out. */
function withoutSources(exports) {
  const entries = Object.entries(exports).flatMap(([subpath, target]) => {
    if (typeof target === 'string') return [[subpath, target]]
    const { '@copycat/source': _source, ...built } = target
    return Object.keys(built).length === 0 ? [] : [[subpath, built]]
  })
  return Object.fromEntries(entries)
}

function withOurRanges(ranges, rangeOf) {
  return Object.fromEntries(Object.entries(ranges).map(([name, range]) => [name, isOurs(name) ? rangeOf(name) : range]))
}

/** npm accepts a provenance statement only if `repository` is the one whose workflow published the package. */
function addressesOf(name) {
  const { GITHUB_SERVER_URL = 'https://github.com', GITHUB_REPOSITORY } = process.env
  if (!GITHUB_REPOSITORY) return {}
  const [web, directory] = [`${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}`, `packages/${folderOf(name)}`]
  return {
    repository: { type: 'git', url: `git+${web}.git`, directory },
    homepage: `${web}/tree/main/${directory}#readme`,
    bugs: `${web}/issues`,
  }
}

module.exports = { hooks: { beforePacking } }
