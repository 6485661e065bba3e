// In the file of a large run, samples refer to their long lists by number. Most nodes report the same blocks and
// validators, and the file would otherwise grow with the square of their number. Pure.

import { z } from 'zod'
import { consensusRoundSchema, validatorSetSchema } from '../../api/observing/read-node.ts'
import { required } from '../../foundation/required.ts'
import type { RunRecord, Sample } from './record.ts'

/** The file of a run with up to this many nodes is the unchanged record. */
const MAX_PLAIN_NODES = 100

const index = z.int().min(0).optional()
const referencesSchema = z.object({ recent: index, members: index, missing: index })
type References = z.infer<typeof referencesSchema>

/** Returns what the file of a run contains. A large one has `shared` in the place of `samples`. */
export function withSharedLists(record: RunRecord): object {
  if (record.testnet.nodes.length <= MAX_PLAIN_NODES) return record
  const tables = { recent: listTable(), members: listTable(), missing: listTable() }
  const { samples: whole, ...rest } = record
  const samples = whole.map(sample => {
    if (!sample.status) return sample
    const { recent, ...status } = sample.status
    const { validators, consensus } = status
    const lists: References = {
      recent: recent && tables.recent.indexOf(recent),
      members: validators && tables.members.indexOf(validators.members),
      missing: consensus?.missing && tables.missing.indexOf(consensus.missing),
    }
    if (validators) status.validators = { ...validators, members: [] }
    if (consensus?.missing) status.consensus = { ...consensus, missing: [] }
    return { ...sample, status, lists }
  })
  const { recent, members, missing } = tables
  return { ...rest, shared: { recent: recent.lists, members: members.lists, missing: missing.lists, samples } }
}

/** Returns a table of distinct lists. `indexOf` returns the position of a list, and adds the list if it is new. */
function listTable() {
  const lists: unknown[] = []
  const byText = new Map<string, number>()
  const byIdentity = new Map<unknown, number>()
  const indexOf = (list: readonly unknown[]): number =>
    byIdentity.getOrInsertComputed(list, () =>
      byText.getOrInsertComputed(JSON.stringify(list), () => lists.push(list) - 1),
    )
  return { lists, indexOf }
}

/**
 * Returns the schema that reverses `withSharedLists`. It takes the schemas of a record's samples and of their field
 * `recent`.
 */
export const sharedSamplesSchema = (samples: z.ZodType<Sample[]>, recent: z.ZodType<string[]>) =>
  z
    .object({
      recent: z.array(recent),
      members: z.array(validatorSetSchema.shape.members),
      missing: z.array(consensusRoundSchema.shape.missing.unwrap()),
      samples: z.array(z.looseObject({ lists: referencesSchema.optional() })),
    })
    .transform((shared, context): Sample[] => {
      const fail = (message: string, path: PropertyKey[]): never => {
        context.addIssue({ code: 'custom', message, path: ['samples', ...path] })
        return z.NEVER
      }
      const { data, error } = samples.safeParse(shared.samples)
      if (!data) {
        const { message, path } = required(error.issues[0], 'the first problem of the samples')
        return fail(message, path)
      }
      for (const [at, { status }] of data.entries()) {
        const lists = required(shared.samples[at], 'sample', at).lists ?? {}
        const unknown = Object.entries(lists).find(
          ([name, to]) => to === undefined || !shared[name as keyof References][to],
        )
        if (unknown) return fail('names no list', [at, 'lists', unknown[0]])
        if (status && lists.recent !== undefined)
          status.recent = required(shared.recent[lists.recent], 'list', lists.recent)
        if (status?.validators && lists.members !== undefined)
          status.validators.members = required(shared.members[lists.members], 'list', lists.members)
        if (status?.consensus && lists.missing !== undefined)
          status.consensus.missing = required(shared.missing[lists.missing], 'list', lists.missing)
      }
      return data
    })
