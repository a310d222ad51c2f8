import { execSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'

// npm runs this script in its temporary clone when it installs Copycat from a Git URL. It imports no dependency, because npm
// can't install those of a pnpm workspace. In any other clone, it does nothing.
//
// The build replaces the root's `exports`. Until then, they name a missing file whose name says what is wrong. A file that throws
// would not do, because a named import of it fails before it runs.

// npm sets this variable only while it prepares a Git dependency. Our own installs below must not see it.
const { _PACOTE_NO_PREPARE_: gitDependency, ...inherited } = process.env

if (gitDependency !== undefined) {
  // These flags of npm's preparation are not meant for the installs below.
  const env = { ...inherited, npm_config_global: 'false', npm_config_dry_run: 'false', npm_config_force: 'false' }

  const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as { packageManager: string }

  rmSync('node_modules', { recursive: true, force: true })
  execSync(`npx --yes ${manifest.packageManager} --config.trust-lockfile=true exec node tooling/release/src/git-package.ts`, {
    env,
    stdio: 'inherit',
  })
}
