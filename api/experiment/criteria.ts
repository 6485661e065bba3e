// The criteria by which faults and limits name nodes.
import { z } from 'zod'

const MAX_NAMES = 1_024

/** Names of nodes, groups, roles or regions. */
export const namesSchema = z.array(z.string().min(1).max(253)).min(1).max(MAX_NAMES)

export const criteriaFields = {
  groups: namesSchema.optional().describe('Only nodes of these groups.'),
  roles: namesSchema.optional().describe('Only nodes with these roles. `validator` and `miner` select the same nodes.'),
  regions: namesSchema.optional().describe('Only nodes in these regions.'),
  names: namesSchema.optional().describe('Only the nodes with these names, such as `miner-0`.'),
}

export type Criteria = { readonly [Name in keyof typeof criteriaFields]?: readonly string[] | undefined }
