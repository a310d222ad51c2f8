name: Release

on:
  push:
    branches: [main]

concurrency: ${{ github.workflow }}

permissions: {}

jobs:
  release:
    # Off until the owner sets this repository variable: see "Publishing" in tooling/docs/maintaining.md.
    if: vars.RELEASES_ENABLED == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      pull-requests: write
      id-token: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          check-latest: true
          package-manager-cache: false
      - run: npm install --global pnpm@12.21.0
      - run: pnpm install --frozen-lockfile
      # Keeps a pull request with the next version open while there are changesets, and publishes once it is merged.
      - uses: changesets/action@v1
        with:
          version: pnpm run version
          publish: pnpm run release
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          PNPM_CONFIG_PROVENANCE: true
