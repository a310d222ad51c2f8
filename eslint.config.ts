import type { Linter } from 'eslint'
import { determinism, layers, style } from './tooling/lint/src/index.ts'

// Rules that need types are not here. oxlint checks them (.oxlintrc.json), because it uses the native compiler.
const config: Linter.Config[] = [
  { ignores: ['**/dist/', '**/coverage/', '**/.readme-*/', '**/.vitepress/cache/', '.reports/', '**/*.d.ts', '**/*.bundled_*'] },
  ...style,
  ...determinism,
  ...layers,
]

export default config
