// The program of a member's worker thread, as an entry point for bundlers. An application may not be able to resolve
// `@copycat/replica` itself. The import is dynamic, because bundlers drop static imports of packages without side effects.
void import('@copycat/replica/replica-thread')
