// The criteria by which faults and limits name nodes.
import { namesSchema } from './fault-actions.ts'
import { canonicalRole } from './roles.ts'

export const criteriaFields = {
  groups: namesSchema.optional().describe('Only nodes of these groups.'),
  roles: namesSchema
    .overwrite(roles => roles.map(canonicalRole))
    .optional()
    .describe('Only nodes with these roles. `validator` and `miner` select the same nodes.'),
  regions: namesSchema.optional().describe('Only nodes in these regions.'),
  names: namesSchema.optional().describe('Only the nodes with these names, such as `miner-0`.'),
}

export type Criteria = { readonly [Name in keyof typeof criteriaFields]?: readonly string[] | undefined }
