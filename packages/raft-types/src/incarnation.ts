/**
 * Identifies one data directory of a member: 16 random lower-case hexadecimal digits, chosen when it is created. A member that
 * lost its directory comes back as another incarnation, which has none of the votes and entries of the earlier one.
 */
export type Incarnation = string
