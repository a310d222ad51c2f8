import { statSync } from 'node:fs'

// Node.js stops resolving links in the paths of modules if the last file that this thread has looked at was a socket, such as
// the one that a killed member leaves behind. The next test file would then load a dependency twice, through pnpm's links.
statSync('.')
