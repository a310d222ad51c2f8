import { determinism, layers, style } from '@copycat-tooling/lint'
import type { Linter } from 'eslint'

// Rules that need types are not here. oxlint checks them (.oxlintrc.json), because it uses the native compiler.
const config: Linter.Config[] = [
  { ignores: ['**/dist/', '**/coverage/', '**/.readme-*/', '**/.vitepress/cache/', '.reports/', '**/*.d.ts', '**/*.bundled_*'] },
  ...style,
  ...determinism,
  ...layers,
]

export default config
