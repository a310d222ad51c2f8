// Runs the application under the launcher. It exits when the launcher does, even if that was killed.
process.on('disconnect', () => process.exit())
if (!process.connected) process.exit()

await import('../indexer.mjs')
process.send('started')
