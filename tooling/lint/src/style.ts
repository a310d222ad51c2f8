import js from '@eslint/js'
import stylistic from '@stylistic/eslint-plugin'
import type { Linter } from 'eslint'
import typescript from 'typescript-eslint'
import { restrictedEverywhere, restrictedInTests } from './syntax.ts'

/** Common mistakes, sizes, and the form of imports and exports. */
export const style: Linter.Config[] = [
  js.configs.recommended,
  ...typescript.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    plugins: { '@stylistic': stylistic },
    rules: {
      'max-lines': ['error', { max: 800, skipBlankLines: true, skipComments: true }],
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
  { files: ['packages/*/test/**/*.ts', 'tooling/**/*.ts'], rules: { 'no-restricted-syntax': ['error', ...restrictedInTests] } },
  { files: ['**/*.cjs'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
  {
    files: ['packages/*/src/**/*.ts'],
    rules: { 'no-restricted-exports': ['error', { restrictDefaultExports: { direct: true, named: true, namedFrom: true } }] },
  },
]
