// `reorg` cuts the selected nodes off, and decides how many blocks each side produces until they meet again.

import { z } from 'zod'
import { votingPower } from '../../model/chain/quorum.ts'
import { consensusPromises } from '../../model/traits.ts'
import type { FaultType } from '../fault-type.ts'
import { isolated } from '../partition/partition.ts'
import { cutOf } from '../partition/shapes/index.ts'
import { runReorg } from './act.ts'
import { reorgEffect } from './effect.ts'
import type { ReorgAction } from './roles.ts'
import { losingSide, whyNoReorg } from './roles.ts'

const MAX_REORG_BLOCKS = 100
const USUAL_LIMIT = '5m'

const schema = z.strictObject({
  depth: z.int().min(1).max(MAX_REORG_BLOCKS).describe('Blocks that the selected nodes give up.'),
  newBlocks: z
    .int()
    .min(2)
    .max(2 * MAX_REORG_BLOCKS)
    .optional()
    .describe('Blocks of the branch that replaces them; more than `depth`. Default: one more.'),
})

export const reorgFault: FaultType<typeof schema, ReorgAction> = {
  meaning:
    'Makes the selected nodes give up exactly `depth` blocks. Only on chains whose blocks Trellis triggers. It ends as soon as both branches are built, and `duration` is the limit for that: 5m by default.',
  page: {
    title: 'a reorg of a chosen depth',
    finds:
      'Nodes, wallets, indexers and bridges that keep data of abandoned blocks, or lose the transactions that were in them.',
    tookEffectWhen:
      'the cut took effect like a partition, both branches were built, and each selected node either gave up exactly `depth` blocks or kept its branch',
    example: { file: 'examples/chaos/reorg-of-six.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'Trellis cuts the selected nodes from the others, lets their side build `depth` blocks and the other side more, and then ends the cut. If no selected node produces blocks, one producer joins their side.',
      'The fault is refused if the selected nodes have the quorum, because they would finalize their branch.',
      'A selected node that stays on the shorter branch fails the run.',
    ],
    requires:
      'It needs a chain whose blocks Trellis triggers: the built-in node, also with geth, btcd, or a client with `exec.produce`. On other chains, use a [`partition`](partition.md) and a limit on `reorgDepth`.',
  },
  schema,
  resolve: ({ depth, newBlocks = depth + 1 }) => ({ kind: 'reorg', depth, newBlocks }),
  timeLimit: {
    of: (_, written = USUAL_LIMIT) => written,
    inCel: `(has(self.duration) ? self.duration : '${USUAL_LIMIT}')`,
  },
  traits: () => ({
    tests: consensusPromises,
    link: { drop: true },
    splitsNetwork: true,
    isolates: true,
    mayFork: true,
    leasesHostFault: true,
    ends: 'when-done',
    standsAlone: true,
  }),
  cut: (_, selected, all, rng) => cutOf({ shape: 'isolate', direction: 'both' }, losingSide(selected, all), all, rng),
  rules: ({ depth, newBlocks }) => [
    [
      newBlocks !== undefined && newBlocks <= depth,
      'reorg.newBlocks',
      'must be more than `depth`, because the longer branch wins',
      `write at least ${depth + 1}`,
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].reorg',
        rule: '!has(self.newBlocks) || self.newBlocks > self.depth',
        message: 'must be more than depth, because the longer branch wins',
        fieldPath: '.newBlocks',
      },
    ],
  },
  whyNotOnChain: whyNoReorg,
  act: runReorg,
  effect: reorgEffect,
  search: {
    variants: [
      {
        kind: 'reorg',
        draw: choose => {
          const { testnet } = choose.space
          const node = choose.validator()
          const depth = choose.chance.whole(2, 6)
          // It ends as soon as the branches are built, and a lottery may need several times the mean for that.
          const meanMs = (depth * testnet.blockIntervalMs) / votingPower(new Set([node]), testnet).weight
          return { action: { reorg: { depth } }, nodes: [node], durationMs: 3 * meanMs }
        },
      },
    ],
    extras: ['newBlocks'],
    simpler: ({ selected }) => [isolated(selected)],
  },
}
