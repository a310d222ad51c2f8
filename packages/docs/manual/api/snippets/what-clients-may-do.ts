import type { Permission } from '@copycat/raft'

export const permissions: readonly Permission[] = [
  // Read access includes opening a resource and listening to it.
  { client: 'web', path: '/config/', access: ['read'] },
  { client: 'web', path: '/carts', access: ['write', 'create'] },
  // Admins can take backups, end sessions, and change the membership and limits.
  { client: 'ops', access: ['read', 'admin'] },
  // This entry applies to every client.
  { path: '/status/', access: ['read'] },
]
