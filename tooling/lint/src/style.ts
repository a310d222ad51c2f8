import js from '@eslint/js'
import stylistic from '@stylistic/eslint-plugin'
import type { Linter } from 'eslint'
import typescript from 'typescript-eslint'
import { restrictedEverywhere } from './syntax.ts'

/**
 * Files that may have more than 500 lines. Each is one class whose methods all work on the same fields, so splitting it would
 * only spread that state over several files.
 */
const longerFiles: Readonly<Record<string, number>> = {
  'packages/executor/src/state-machine-executor.ts': 750,
  'packages/raft/src/server/raft-server.ts': 600,
  'packages/replicated-state/src/replicated-state.ts': 600,
  'packages/resource-manager/src/resource-manager.ts': 600,
}

/** Common mistakes, sizes, and the form of imports and exports. */
export const style: Linter.Config[] = [
  js.configs.recommended,
  ...typescript.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    plugins: { '@stylistic': stylistic },
    rules: {
      'max-lines': ['error', 500],
      // A URL on a line of its own cannot be broken.
      '@stylistic/max-len': ['error', { code: 130, ignorePattern: '^\\W*https?://\\S+$' }],
      'no-restricted-syntax': ['error', ...restrictedEverywhere],
      eqeqeq: 'error',
      'no-caller': 'error',
      'no-duplicate-imports': ['error', { allowSeparateTypeImports: true }],
      'no-eval': 'error',
      'no-iterator': 'error',
      'no-param-reassign': 'error',
      'no-unreachable': 'error',
      'no-useless-rename': 'error',
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'separate-type-imports' }],
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', caughtErrors: 'none', ignoreRestSiblings: true }],
      '@typescript-eslint/no-useless-empty-export': 'error',
      // The compiler knows the globals of Node.js, and sees when another instance uses a private member. These rules do not.
      'no-undef': 'off',
      'no-unused-private-class-members': 'off',
    },
  },
  ...Object.entries(longerFiles).map(([file, max]): Linter.Config => ({ files: [file], rules: { 'max-lines': ['error', max] } })),
  { files: ['**/*.cjs'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
  {
    files: ['packages/*/src/**/*.ts'],
    rules: { 'no-restricted-exports': ['error', { restrictDefaultExports: { direct: true, named: true, namedFrom: true } }] },
  },
]
