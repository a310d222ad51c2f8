import { folderOf, isOurs } from '@copycat-tooling/release'

/** Packages that a program installs, and the example in a README that must work with them alone. */
export interface SelectiveInstall {
  /** The first cell of its row in the manual's table of installs, if it has one. */
  readonly row?: string
  /** Folders of `packages/`. */
  readonly packages: readonly string[]
  /** The names of other libraries that it installs. */
  readonly libraries?: readonly string[]
  /** The folder of the README. */
  readonly readme: string
  /** The example is the first block of code that contains this text. @default the first block */
  readonly containing?: string
  /** Whether the example connects to a running cluster, at port 5001 for TCP or 5002 for WebSocket. */
  readonly needsCluster?: boolean
}

/** Packages that are of use without any other of ours. */
export const lonePackages: readonly string[] = [
  'buffer',
  'buffer-mapped',
  'serializer',
  'storage',
  'transport-local',
  'transport-stream',
  'transport-tcp',
  'transport-ws',
]

export const selectiveInstalls: readonly SelectiveInstall[] = [
  { row: 'is a member of the cluster', packages: ['replica', 'transport-local', 'resources-collections'], readme: 'replica' },
  {
    row: 'is only a client',
    packages: ['core', 'transport-tcp', 'resources-collections'],
    readme: 'core',
    containing: 'new TcpTransport',
    needsCluster: true,
  },
  {
    row: 'is a web page',
    packages: ['core', 'transport-ws', 'resources-collections'],
    readme: 'transport-ws',
    containing: 'new WebSocketClient',
    needsCluster: true,
  },
  {
    row: 'defines custom resources with `defineResource`',
    packages: ['define-resource', 'replica', 'transport-local'],
    readme: 'define-resource',
  },
  {
    row: 'defines custom resources as classes',
    packages: ['core', 'replica', 'transport-local'],
    readme: 'core',
    containing: 'extends Resource',
  },
  {
    row: 'runs its own state machine instead of using resources',
    packages: ['raft', 'client', 'transport-local'],
    readme: 'client',
  },
  { row: 'is a test', packages: ['testing', 'resources-coordination'], readme: 'testing' },
]

/** @throws when the README has no such example. */
export function exampleOf(readme: string, containing: string = ''): { language: string; code: string } {
  const block = [...readme.matchAll(/^```(ts|js)\n([^]*?)^```$/gm)].find((match) => match[2]!.includes(containing))
  if (block === undefined) throw new Error(`the README has no example with '${containing}'`)
  return { language: block[1]!, code: block[2]! }
}

/** A building block's README needs no example. */
export function hasExample(readme: string): boolean {
  return /^```(ts|js)$/m.test(readme)
}

/** What the commands above a README's first example install. */
export function readmeInstall(folder: string, readme: string): SelectiveInstall {
  const head = readme.slice(0, readme.indexOf(exampleOf(readme).code))
  const namesAfter = (command: string): string[] =>
    [...head.matchAll(new RegExp(`^${command} (.+)`, 'gm'))].flatMap((match) => match[1]!.trim().split(' '))

  const fromClone = namesAfter('npm run install-into \\S+')
  const fromNpm = namesAfter('npm install')
  const packages = [...fromClone, ...fromNpm.filter(isOurs).map(folderOf)]
  return { readme: folder, packages, libraries: fromNpm.filter((name) => !isOurs(name)) }
}
