import type { Permission } from '@copycat/raft'

export const permissions: readonly Permission[] = [
  // Reading includes opening a resource and listening to it.
  { client: 'web', path: '/config/', access: ['read'] },
  { client: 'web', path: '/carts', access: ['write', 'create'] },
  // Admins can change members and limits, expire sessions and take backups.
  { client: 'ops', access: ['read', 'admin'] },
  // This entry applies to every client.
  { path: '/status/', access: ['read'] },
]
