/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    {
      name: 'no-circular',
      comment: 'A reader cannot understand one module of a cycle without all the others, even if they only import types.',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'import-other-packages-by-name',
      comment: 'Then knip can check that package.json lists them, and turbo knows which tasks a change affects.',
      severity: 'error',
      // The transport suite is tested against the pipes of `transport-stream`. By name, that would be a cycle of packages.
      from: { path: '^([^/]+/[^/]+)/', pathNot: '^packages/transport/test/(conformance|breakages)\\.' },
      to: { dependencyTypes: ['local'], pathNot: '^$1/' },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    exclude: '(^|/)(node_modules|dist|coverage|\\.vitepress/cache|\\.readme-[^/]*)(/|$)',
  },
}
