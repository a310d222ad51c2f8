// For Copycat's own packages. Anything here may change in any release.

// `openCopycat` stores the members' secrets in the data directory, and puts them into join tokens.
export { resolveSecrets } from './handshake/secrets.ts'

// The `copycat` command reads its files as a transport does.
export { mistakeInSecret, readSecretSource } from './handshake/secret-sources.ts'
export { shownFileName } from './text-file.ts'
