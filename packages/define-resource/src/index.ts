/**
 * Creates a replicated resource type from one definition object.
 *
 * @example
 * const Tickets = defineResource({
 *   name: 'tickets',
 *   state: { last: 0 },
 *   commands: { next: (c) => ++c.state.last },
 * })
 * const tickets = await copycat.create('/tickets', Tickets)
 * console.log(await tickets.next()) // 1
 *
 * @packageDocumentation
 */
export type { CommandContext, CommandContextOf, Frozen, QueryContext, ReadonlyTable, Table } from './context-types.ts'
export { defineResource } from './define-resource.ts'
export { event, table } from './definition.ts'
export type { DefinedResource, DefinedResourceType, ResourceDefinition } from './definition.ts'
