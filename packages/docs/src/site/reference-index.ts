/** What an application uses, in the order in which it comes to need it: a purpose, a module, and names that it exports. */
const essentials: readonly (readonly [purpose: string, module: string, ...names: string[]])[] = [
  ['Open Copycat', 'open', 'openCopycat', 'OpenCopycatOptions', 'CopycatInstance'],
  ['Create resources and run transactions', 'core', 'Copycat', 'Transaction'],
  ['Run jobs and schedules', 'resources-jobs', 'DistributedJobQueue', 'Job'],
  ['Coordinate processes', 'resources-coordination', 'DistributedLock', 'DistributedLeaderElection', 'DistributedRateLimiter'],
  ['Share data', 'resources-collections', 'DistributedMap', 'DistributedSet', 'DistributedQueue'],
  ['Share a value or a counter', 'resources-atomic', 'DistributedAtomicValue', 'DistributedAtomicLong'],
  ['Define your own resource', 'define-resource', 'defineResource'],
  ['Test your application', 'testing', 'TestCluster'],
  ['Handle errors', 'utils', 'CopycatError'],
]

/** The page of a module, relative to the first page of the reference. */
export function referencePageOf(name: string): string {
  return `${name.replace('@copycat/', '')}.md`
}

/** A module's position in the side bar. Those that applications don't use share the last one. */
export function referenceOrderOf(name: string): number {
  const position = essentials.findIndex(([, module]) => name === `@copycat/${module}`)
  return position < 0 ? essentials.length : position
}

/** Returns the first page of the API reference as Markdown. */
export function renderReferenceIndex(modules: readonly { readonly name: string; readonly description: string }[]): string {
  const essentialRows = essentials.map(([purpose, module, ...names]) => {
    const links = names.map((name) => `[\`${name}\`](${module}.md#${name.toLowerCase()})`)
    return `| ${purpose} | ${links.join(', ')} |`
  })

  const mainModules = modules.filter(({ name }) => name.split('/').length === 2)
  mainModules.sort((a, b) => a.name.localeCompare(b.name))

  const packageRows = mainModules.map(({ name, description }) => {
    const others = modules.filter((other) => other.name.startsWith(`${name}/`))
    const links = others.map((other) => `[\`${other.name.slice(name.length)}\`](${referencePageOf(other.name)})`)
    return `| [\`${name}\`](${referencePageOf(name)}) | ${description} | ${links.join(', ')} |`
  })

  return `# API reference

Most applications need only the following names. Import them from \`@copycat/all\`, and \`TestCluster\` from \`@copycat/testing\`.

| To do this | Use |
|---|---|
${essentialRows.join('\n')}

## All packages

Before you depend on one of these, check [whether it is stable](../manual/introduction/packages.md#what-is-stable).

| Package | Purpose | Other entry points |
|---|---|---|
${packageRows.join('\n')}
`
}
