// Runs the application under the launcher. It exits when the launcher does, even if that was killed.
process.on('disconnect', () => process.exit())
if (!process.connected) process.exit()

try {
  await import('../indexer.mjs')
  process.send('started')
} catch (error) {
  if (error?.code !== 'COPYCAT_SESSION_EXPIRED') throw error

  // The machine stalled for longer than the demo's short session timeout, so the launcher may try again.
  process.send('expired', () => process.exit(1))
}
