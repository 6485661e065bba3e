// `transactions` sends transactions of all types that the chain has, either generated or from a written list. It can
// also give the load a shape, such as bursts (ADR 22). A *draft* is one transaction or query before it is signed, and
// its *label* is the number by which other drafts refer to it.

import { labelsNeededBy, misspelledPlaceholders } from '../../../api/workload/draft-placeholders.ts'
import { span } from '../../../foundation/text/format.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { consensusPromises } from '../../model/traits.ts'
import type { FaultType } from '../fault-type.ts'
import {
  listedDrafts,
  needsGenerator,
  resolveTransactions,
  shapeOf,
  type TransactionsAction,
  transactionsSchema,
} from './action.ts'
import { transactionsEffect } from './effect.ts'
import { recordedAsFault } from './recorded.ts'
import { simplerShapes, withShape } from './simpler-shapes.ts'

const SILENT = 'is `silence`, which sends nothing'
const NO_REPEAT = 'does not apply to `transactions`, whose drafts each have a label of their own'

export const transactionsFault: FaultType<typeof transactionsSchema, TransactionsAction> = {
  meaning:
    'Sends generated transactions of all types that the chain has to the selected nodes, beside the transfers of the workload, or sends a written list of them again (docs/guides/transactions.md). Its `shape` makes bursts, full blocks, a full mempool or silence. It disturbs no node, and may overlap with any other fault.',
  page: {
    title: 'transactions that use the whole chain',
    finds:
      'Transactions on which the nodes disagree or halt, for example because of state that a restart empties, the order of a map, or the wall clock.',
    tookEffectWhen:
      'a block has executed one of the generated transactions. With `drafts`, each must have been executed, or refused by a node with room in its mempool, unless it refers to one that the chain has turned down. With a `shape`, the record must show [that shape](../../guides/transactions.md#give-the-load-a-shape)',
    example: { file: 'examples/chaos/all-transactions.yaml', on: 'examples/clients/geth.yaml' },
    notes: [
      'A transaction that is refused, fails or is dropped is no finding. The verdict says which types have succeeded.',
      '`spec.load.generator` of the Testnet leaves out types, gives values, and adds contracts. [The guide](../../guides/transactions.md) has the details.',
      'Trellis funds the accounts of the generator before the first fault, so a script cannot add this fault to a run that has begun.',
    ],
    requires:
      'It needs a Cosmos SDK chain, an EVM chain or Bitcoin, to which Trellis can send its own transactions. The shapes `bursts` and `silence` work on every chain that gets transfers.',
  },
  schema: transactionsSchema,
  resolve: resolveTransactions,
  traits: ({ shape = 'steady' }) => ({
    tests: consensusPromises,
    needs: [],
    isOrdinaryLoad: shape === 'steady' || shape === 'bursts',
  }),
  canSelect: ({ role }) => role !== 'light',
  rules: ({ rate, shape, drafts }, { repeat }) => [
    [shape === 'silence' && (rate !== undefined || drafts), 'transactions.shape', SILENT, 'remove `rate` and `drafts`'],
    [
      rate !== undefined && drafts,
      'transactions.rate',
      'cannot be combined with `drafts`, which have their own times',
      'remove it',
    ],
    [
      rate === 0 && (shape ?? 'steady') === 'steady',
      'transactions.rate',
      'is 0, so the fault does nothing',
      'raise it, or write a `shape`',
    ],
    [repeat, 'repeat', NO_REPEAT, 'lengthen `duration`, or write several faults'],
    ...(drafts ?? []).flatMap(draft =>
      misspelledPlaceholders(draft).map(
        ({ text, fix }) =>
          [
            true,
            'transactions.drafts',
            `has \`${text}\` in draft ${draft.label}, which is no placeholder`,
            fix,
          ] as const,
      ),
    ),
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].transactions',
        rule: '!has(self.rate) || !has(self.drafts)',
        message: 'cannot be combined with drafts, which have their own times: remove it',
        fieldPath: '.rate',
      },
      {
        path: 'spec.faults[].transactions',
        rule: "!has(self.shape) || self.shape != 'silence' || !(has(self.rate) || has(self.drafts))",
        message: 'is silence, which sends nothing: remove rate and drafts',
        fieldPath: '.shape',
      },
      {
        path: 'spec.faults[].transactions',
        rule: "!has(self.rate) || self.rate > 0.0 || (has(self.shape) && self.shape != 'steady')",
        message: 'is 0, so the fault does nothing: raise it, or write a shape',
        fieldPath: '.rate',
      },
    ],
  },
  whyNotOnChain: (compiled, { load, name }, all) => {
    if (!needsGenerator(compiled)) return load.whyNoSending
    if (load.whyNoGenerator) return load.whyNoGenerator
    if (!load.generator)
      return `Trellis cannot generate transactions for ${name}; it can for Cosmos SDK chains, EVM chains and Bitcoin, if they have funded accounts and no \`exec.submit\``
    return load.whyNoSending ?? whyWrongLabels(compiled, all)
  },
  warnings: compiled => {
    const lastMs = listedDrafts(compiled).at(-1)?.atMs ?? 0
    const isCutShort = lastMs >= (compiled.fault.durationMs ?? Infinity)
    return [isCutShort && `its last draft is due after ${span(lastMs)}, when it is over: lengthen \`duration\``]
  },
  async act(compiled, { sendDrafts, shapeLoad, keepInForce, giveUp }) {
    const { fault, targets } = compiled
    const shape = shapeOf(compiled)
    const order = { fault: fault.name, nodes: targets, source: fault.action, shape }
    const endDrafts = shape === 'silence' ? undefined : sendDrafts(order)
    if (!endDrafts && needsGenerator(compiled))
      return giveUp('no generator was prepared before the first fault: write it into the experiment')
    const endShape = shapeLoad(shape)
    try {
      // The workload does the sending. This only waits for the fault's duration, and records that time.
      await keepInForce({ targets: [], inject: async () => undefined, lift: async () => {} })
    } finally {
      endDrafts?.()
      endShape()
    }
  },
  effect: transactionsEffect,
  search: {
    asRecorded(compiled, record, until) {
      const shape = shapeOf(compiled)
      return shape === 'silence' ? undefined : withShape(recordedAsFault(record, compiled.fault.name, until), shape)
    },
    simpler: simplerShapes,
    shrinkableTargets: () => [],
  },
}

/** Returns a message if a draft of the fault has the label of another, or refers to a label that no other has. */
function whyWrongLabels(compiled: CompiledFault, all: readonly CompiledFault[]): string | undefined {
  const byLabel = Map.groupBy(all.flatMap(listedDrafts), ({ draft }) => draft.label)
  for (const { draft } of listedDrafts(compiled)) {
    if (byLabel.get(draft.label)?.[1]) return `two drafts have the label ${draft.label}; give each its own`
    const missing = labelsNeededBy(draft).find(label => label === draft.label || !byLabel.has(label))
    if (missing !== undefined)
      return `the draft ${draft.label} refers to ${missing}, which is the label of no other draft; add that one, or write the value`
  }
  return undefined
}
