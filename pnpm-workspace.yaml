packages:
  - packages/*
  - tooling/*
catalog:
  cross-env: 10.1.0
  eslint: 10.15.0
  execa: 9.6.1
  fast-check: 4.10.2
  tsup: 8.5.1
  tsx: 4.23.15
  typescript: 6.0.3
  typescript-eslint: 8.73.0
  vite: 8.3.8
  vitest: 4.1.12
allowBuilds:
  esbuild: false
  koffi: false
  msgpackr-extract: false
  protobufjs: false
  sqlite3: false
  yarn: false
strictDepBuilds: true
disallowWorkspaceCycles: true
# `npm test` and `npm start` rely on this: pnpm installs before it runs a command, if anything is missing.
verifyDepsBeforeRun: install
# `engines` are compared with this version. Keyv 6, kubernetes-models and a part of NestJS ask for Node.js 22. Only tests use
# them, and these pass on Node.js 20 too.
nodeVersion: 22.22.2
# pnpm otherwise tries to lock itself for every platform, which fails where one of them is not published.
pmOnFail: ignore
