// The stored form of a search's state. Its *core* is what the search has achieved: its seed, its counts and its
// failures. The core opens in every later release. Its *queue* is only what the search plans to try next, so an upgrade
// step may drop it, and the search then learns it again. Pure.

import { z } from 'zod'
import { type StoredData, StoredFormat } from '../../foundation/stored-format.ts'
import { newSearch, type SearchState } from './state.ts'

const count = z.int().min(0)
const counts = z.record(z.string(), count)
const texts = z.array(z.string())
const document = z.looseObject({ spec: z.looseObject({}) })

const failureSchema = z.looseObject({
  /** The search writes and removes this folder, so it must lie inside that of the search. */
  name: z.string().regex(/^([a-z0-9-]+\/)?[a-z0-9-]+$/),
  candidate: z.object({ testnet: document, experiment: document }),
  values: z.looseObject({}),
  finding: z.string(),
  verdict: z.looseObject({ result: z.string(), reason: z.string(), findings: z.array(z.looseObject({})) }),
})

const findSchema = failureSchema.extend({
  triggers: z.array(texts),
  refusedSteps: texts,
  refusedListSteps: texts,
  refusals: count,
  isShrunk: z.boolean(),
  fails: count,
  of: count,
  seen: count,
})

/** All that decides the result of a search is here, so that a lost queue cannot make it pass. */
const coreSchema = z.object({
  seed: z.string(),
  seconds: z.number().min(0),
  next: count,
  runs: z.object({ passed: count, failed: count, inconclusive: count }),
  reducedRuns: count,
  furtherRuns: count,
  tried: z.looseObject({
    faults: counts,
    differentFaults: count,
    pairs: texts,
    themes: counts,
    restarts: count,
    blocks: count,
    oldestChain: count,
    longestLife: z.number(),
    operations: counts,
    assertions: z.array(z.object({ message: z.string(), isReached: z.boolean() })),
  }),
  injected: texts,
  reached: texts,
  inconclusive: z.record(z.string(), z.object({ reason: z.string(), runs: count })),
  gaps: z.array(z.looseObject({ id: z.string(), status: z.string(), runs: count })).optional(),
  known: texts.optional(),
  tested: z.record(z.string(), z.record(z.string(), z.boolean())).optional(),
  toConfirm: z.array(failureSchema),
  finds: z.array(findSchema),
  unconfirmed: z.array(failureSchema.extend({ why: z.string(), failsAnyway: z.boolean() })),
})

const storedSchema = z.object({ core: coreSchema, queue: z.looseObject({}).optional() })

/** Returns the state as it is stored. */
export function splitState(state: object): { core: object; queue: object } {
  const { core = [], queue = [] } = Object.groupBy(Object.entries(state), ([field]) =>
    Object.hasOwn(coreSchema.shape, field) ? 'core' : 'queue',
  )
  return { core: Object.fromEntries(core), queue: Object.fromEntries(queue) }
}

/** Returns the state that `splitState` has split, or undefined if it is damaged. */
export function joinState(stored: unknown): SearchState | undefined {
  if (!storedSchema.safeParse(stored).success) return undefined
  // The schema's own copy would order the fields anew, and a search compares testnets by their text.
  const { core, queue } = stored as { core: Pick<SearchState, 'seed'>; queue?: Partial<SearchState> }
  return { ...newSearch(core.seed), ...queue, ...core }
}

/** Version 7 also counts the refused simplifications of a find, and has those of its list of transactions. */
function toVersion7({ state, ...rest }: StoredData): StoredData {
  const finds = state.finds.map((find: StoredData) => ({
    refusedListSteps: [],
    refusals: find.refusedSteps.length,
    ...find,
  }))
  return { ...rest, state: { ...state, finds } }
}

/** The data is `{ subject, state }`. */
export const searchFormat = new StoredFormat({
  name: 'search',
  first: 4,
  steps: { 7: toVersion7, 8: ({ state, ...rest }) => ({ ...rest, state: splitState(state) }) },
})
