const isOurs = (name) => name.startsWith('@copycat/')
const folderOf = (name) => name.slice('@copycat/'.length)

/** Turns the package.json of the workspace into the one that is published. */
function beforePacking(manifest) {
  const { name, version, exports = {}, dependencies, peerDependencies } = manifest
  const packed = { ...manifest, ...addressesOf(name), exports: withoutSources(exports) }
  // In the workspace, peers among our packages accept every version: `.changeset/README.md` says why.
  if (peerDependencies) packed.peerDependencies = withOurRanges(peerDependencies, () => `^${version}`)
  // `install-into` sets this for npm, whose overrides cannot name a file relative to the project.
  if (dependencies && process.env.PACK_LINKED_TARBALLS === 'true')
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
