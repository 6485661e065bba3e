// What a chain promises. The judge, the runner and `plan` read this description, never the name of a protocol.

import { z } from 'zod'
import { namesIn, protocolSpecs, standardApiSpecs } from '../../clients/families/specs.ts'
import type { StandardApi } from '../client/client-api.ts'
import { findingIds } from '../results/verdict.ts'
import { duration, percent } from '../values/units.ts'
import { knownBugSchema } from './known-bugs.ts'
import type { Protocol } from './protocols.ts'

/** `unknown` is what Trellis assumes of a program that does not say. */
const blockSchedules = ['lottery', 'turns', 'slots', 'duties', 'leader', 'unknown'] as const
/** With `reported`, the clients name final blocks, by rules that only they know. */
const finalityKinds = ['checkpoints', 'instant', 'reported', 'none'] as const
export type FinalityKind = (typeof finalityKinds)[number]
const lossCauses = ['restart', 'full-mempool', 'reorg', 'expiry'] as const
export type LossCause = (typeof lossCauses)[number]

const MAX_PATTERN_CHARS = 200
const GAP_NAME = new RegExp(`^(${findingIds.join('|')}|(service|check|bridge)-.+)$`)

function isPattern(text: string): boolean {
  try {
    return Boolean(new RegExp(text, 'i'))
  } catch {
    return false
  }
}

export const promiseFields = {
  blocks: z
    .enum(blockSchedules)
    .describe(
      'Who produces the next block. `lottery`: any validator, by chance and weight. `turns`: validators in a rotation by weight, and the next one steps in for a missing one. `slots`: like `turns`, but the slot of a missing one stays empty. `duties`: slots whose proposers are drawn by weight, in epochs of `finality.checkpointInterval` slots. `leader`: one validator produces all blocks until another one replaces it, as in Raft. `unknown`: nothing is promised. Default: `turns` for cometbft and cosmos, `lottery` for bitcoin and with `exec.produce`, `duties` with `api: beacon`, `unknown` for exec.',
    ),
  emptyBlocks: z
    .boolean()
    .describe(
      'With `false` the chain produces blocks only for transactions, so an experiment sends some during the whole run. Default: `true`.',
    ),
  finality: z
    .enum(finalityKinds)
    .describe(
      'How blocks become final. `checkpoints`: later, with the votes of the quorum. `instant`: immediately, with the votes of more than the quorum. That is two thirds of the weight, unless `chain.finality.quorum` says otherwise. `reported`: by rules that only the clients know; a run cannot pass unless they name a final block. `none`: never. Default: `instant` for cometbft and cosmos, `none` for bitcoin, `checkpoints` with `api: beacon`, `reported` for exec.',
    ),
  finalityDistance: z
    .int()
    .min(0)
    .max(100_000)
    .optional()
    .describe(
      'Largest usual distance between the head and the newest final block, in blocks, or with `blocks: duties` in slots. It applies only to `finality: checkpoints` and `reported`. With `reported`, write it if the first final block takes more than half of `steadyState.within`. Default: three epochs with `blocks: duties`, otherwise measured before the faults.',
    ),
  validators: z
    .enum(['fixed', 'changing'])
    .describe(
      '`fixed`: the validators and their weights are those of the groups. `changing`: they are read from the chain. With `api: ethereum`, `changing` also lets a fault use the votes of Clique and QBFT. Default: `changing` for cometbft and cosmos and with `exec.validators`, otherwise `fixed`.',
    ),
  toleratedDowntime: percent()
    .optional()
    .describe(
      "The share of the calendar's `signing-window` that a validator may miss without being jailed. If faults make it miss more, it may leave the set or lose weight. Default: `50%`, or for cosmos what the file's `min_signed_per_window` leaves.",
    ),
  reportsDoubleSigning: z
    .boolean()
    .optional()
    .describe(
      'Set `true` if the clients report all evidence of double signing. The verdict then takes the lack of a report to mean that nobody signed twice. Evidence against an honest validator fails a run with either value. Default: `true` for cometbft and cosmos, otherwise `false`.',
    ),
  survivesCrash: z
    .enum(['blocks', 'finalized', 'nothing', 'unknown'])
    .describe(
      'Which blocks the chain must still have after nodes were killed and restarted. `blocks`: each node keeps its final blocks, and every other block that the nodes had agreed on remains on at least one node. A power loss may take those that are not final, or on a chain without finality the five newest. `finalized`: only the final blocks. `nothing`: a node may restart without any blocks, even after a clean shutdown. `unknown`: a run that stops a node cannot pass. Default: `unknown` with `api: ethereum`, `bitcoin` and `beacon`, otherwise `blocks`.',
    ),
  blockTimes: z
    .enum(['production', 'other'])
    .optional()
    .describe(
      'What the timestamp of a block means. `production`: the moment at which it was produced. `other`: anything else, such as the time of a template or of an earlier vote. Trellis then uses the time at which it first saw the block. Default: `other` with `api: ethereum`, and with `api: bitcoin` unless `produce` marks the blocks; otherwise `production`.',
    ),
  prunes: z
    .boolean()
    .optional()
    .describe(
      'With `true` a node may lack old blocks, because it deletes them or starts from a snapshot. With `false` a node that no longer serves them fails a run. Default: `true` for cosmos, with `api: beacon`, and where the settings of a client turn on state sync, `prune` or `min-retain-blocks`; otherwise `false`.',
    ),
  repeatsTransactions: z
    .boolean()
    .optional()
    .describe(
      'Set `true` if the chain may include the same transaction in two blocks, and rejects the second copy only when it executes it. With `false` a second inclusion fails a run. Default: `true` for cometbft, otherwise `false`.',
    ),
  losesTransactionsOn: z
    .array(z.enum(lossCauses))
    .max(lossCauses.length)
    .optional()
    .describe(
      'The events after which a transaction that a node has accepted may be lost. `restart`: a fault ended the process of that node. `full-mempool`: that node refused another one because its mempool was full. If that node is no validator, a refusal by any node counts. `reorg`: that node reverted blocks. `expiry`: transactions are valid only for a few blocks or seconds, and a fault on any node may have delayed this one. Trellis must have seen the event while the transaction waited, and before it was overdue. No event excuses the loss of a final transaction. Default: `[restart, full-mempool]` for trellis, cometbft and cosmos and with `api: ethereum`, also `reorg` with `api: bitcoin`, otherwise `[restart]`.',
    ),
  offersTransactionsOnce: z
    .boolean()
    .optional()
    .describe(
      'Set `true` if a node announces a transaction only once, and not to peers that connect later. A transaction that waited during a fault, or before the nodes had recovered, then need not be included. It must still be included if the node that accepted it is a validator and has kept running. Default: `true` for bitcoin, otherwise `false`.',
    ),
  blockWithin: duration({ min: '100ms' })
    .optional()
    .describe(
      'Longest time that connected, healthy validators with the quorum may need for the next block, during faults and after them. With `blocks: turns`, or with instant finality and no leader, the limit is multiplied by the number of missing validators. If validators take turns and one is missing, all delays within one rotation count together. Unless `blocks` is `turns` or `leader`, the limit is at least 18 mean block intervals. Default: `15s`, or 10 block intervals if that is longer.',
    ),
  respondsWithin: duration({ min: '100ms' })
    .optional()
    .describe(
      'Longest time for which a healthy node may not answer, or may lag behind its peers without importing a block. Shorter hangs are added up over a period of four times this limit. Default: `5s`; a node that lags gets 5 block intervals if that is longer.',
    ),
  healsWithin: duration({ min: '1s', max: '2h' })
    .optional()
    .describe(
      'Time that the clients need to reconnect and catch up after a fault. Set it if they wait long before they dial again. The default of `heal.within` is then at least this time, plus the time that TCP may wait before it retransmits. Default: an estimate from the length of the faults.',
    ),
  readLag: z
    .int()
    .min(0)
    .max(100_000)
    .optional()
    .describe(
      'Number of blocks by which the state that a node serves may be behind its own head. A read of an older state fails a run. Default: `1`, because many clients store a block before they execute it.',
    ),
  freshReads: z
    .boolean()
    .optional()
    .describe(
      'Set `true` if a read at any node sees every write that was acknowledged as executed before the read began. Default: `false`.',
    ),
  receiptsShowFees: z
    .boolean()
    .optional()
    .describe(
      "Set `false` if a sender pays another fee than its receipt shows, or if the chain takes a tax. A transfer may then cost more than its signed limit, and deliver less than its amount. An account's balance after each of its payments is then learned from reads. These must still agree with each other and with what it receives. Default: `true`.",
    ),
  indexWithin: duration({ min: '100ms' })
    .optional()
    .describe(
      'Longest time that a running node may need, once it has a block, until it finds the transactions of that block by their ids and serves their events. Default: `respondsWithin`.',
    ),
  indexDepth: z
    .int()
    .min(0)
    .max(1_000_000_000)
    .optional()
    .describe(
      'Number of newest blocks whose transactions a node finds by their ids. Set `0` for a client without an index. Default: all blocks that the node has.',
    ),
  haltMessage: z
    .string()
    .min(1)
    .max(MAX_PATTERN_CHARS)
    .refine(isPattern, 'is not a regular expression of JavaScript, such as `halt|upgrade`')
    .optional()
    .describe(
      'A regular expression for the message with which a release halts at the height of an upgrade. Case is ignored, and the message must also name the height. Default: `\\b(halt|upgrade)`.',
    ),
  knownBugs: z
    .array(knownBugSchema)
    .max(32)
    .optional()
    .describe(
      'Public bugs of the client. A failure with a listed symptom, on a node that ran a listed release, is reported as known. Its check gets no tick, but the run can pass. Every other failure still counts. A list replaces that of the preset, so with `[]` these bugs fail a run. Default: for cometbft and cosmos, `index-lost-at-crash` and `index-lost-at-shutdown` of the releases that report 0.38 or 0.39; for btcd, `confirmed-in-mempool` of 0.26; otherwise none.',
    ),
  acceptGaps: z
    .array(z.string().max(80).regex(GAP_NAME, 'is not the id of a finding, such as `durability` or `service-NAME`'))
    .max(32)
    .optional()
    .describe(
      'Promises that may stay untested, by the ids of their findings, such as `[durability]`. A run is inconclusive if one of its faults tests a promise and Trellis could not check it. With this field the run can pass, and its sentence names the gap. A violation that Trellis does see still fails the run. Default: none.',
    ),
}
/** The promises that a file may state for Trellis' own chain. The others follow from its code. */
export const ownChainPromises: readonly string[] = ['blockWithin', 'respondsWithin', 'acceptGaps']
const promises = z.strictObject(promiseFields)
export type ChainPromises = Readonly<z.infer<typeof promises>>

/** The schema of `spec.chain.promises` in a Testnet. */
export const promisesSpec = promises
  .partial()
  .describe(
    "What the chain guarantees, and therefore what a verdict demands of it (docs/how-it-works/verdicts.md). Trellis' own chain takes only `blockWithin`, `respondsWithin` and `acceptGaps`.",
  )

const usual = { emptyBlocks: true, validators: 'fixed', survivesCrash: 'blocks', prunes: false } as const
const declared = {
  ...standardApiSpecs,
  ...protocolSpecs,
  trellis: {
    promises: {
      blocks: 'lottery',
      finality: 'checkpoints',
      reportsDoubleSigning: true,
      losesTransactionsOn: ['restart', 'full-mempool'],
    },
  },
  exec: { promises: { blocks: 'unknown', finality: 'reported', repeatsTransactions: false } },
} as const
/** The default promises of each protocol and each standard API. */
export const promisesOfProtocol = Object.fromEntries(
  namesIn(declared).map((name): [string, ChainPromises] => [
    name,
    promises.parse({ ...usual, ...declared[name].promises }),
  ]),
) as Readonly<Record<Protocol | StandardApi, ChainPromises>>

/** Returns whether votes of the quorum make blocks final, all the time in a healthy network. */
export const isFinalByVotes = (kind: FinalityKind): boolean => kind === 'checkpoints' || kind === 'instant'

/** Returns whether a node may start again without its blocks, as far as Trellis knows. */
export const mayForgetBlocks = ({ survivesCrash }: Pick<ChainPromises, 'survivesCrash'>): boolean =>
  survivesCrash === 'nothing' || survivesCrash === 'unknown'

/** Returns whether each block has a fixed time, which passes if its proposer is missing. */
export const hasSlots = ({ blocks }: Pick<ChainPromises, 'blocks'>): boolean =>
  blocks === 'slots' || blocks === 'duties'

/** Returns whether validators produce in a rotation, so that a missing block is certain and not chance. */
export const hasRotation = ({ blocks }: Pick<ChainPromises, 'blocks'>): boolean =>
  blocks === 'turns' || blocks === 'slots'

/** Returns whether one validator may lead the others, so that their answers can depend on it. */
export const mayHaveLeader = ({ blocks }: Pick<ChainPromises, 'blocks'>): boolean =>
  blocks === 'leader' || blocks === 'unknown'
