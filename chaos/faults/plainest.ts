// Each kind of fault in its plainest strong form, as a person would try it first. A search begins with these.

import type { SearchKind } from '../../api/search.ts'
import type { FaultChoices, TargetSize, Variant, WrittenAction } from './choices.ts'
import { isolation } from './partition/partition.ts'

/** One fault on nodes of this size, for so many block intervals. */
const plain = (
  kind: SearchKind,
  size: TargetSize,
  blocks: number,
  action: WrittenAction | ((choose: FaultChoices) => WrittenAction),
): Variant => ({
  kind,
  draw: choose => ({
    action: typeof action === 'function' ? action(choose) : action,
    nodes: size === 'one' ? [choose.validator()] : choose.nodes(size),
    durationMs: choose.blocks(blocks),
    times: 1,
  }),
})

/** A node that ignored the errors of its disk has to read what it wrote, and one that gave up gets its restart. */
const withRestart = (variant: Variant): Variant => ({
  ...variant,
  afterwards: (choose, first) => ({ ...first, action: { kill: {} }, durationMs: choose.blocks(1) }),
})

/** By what they do to a node. Within each list, those that find the most come first. */
export const plainestForms = {
  crashes: [
    plain('kill', 'all', 1, { kill: {} }),
    plain('powerLoss', 'all', 1, { powerLoss: {} }),
    plain('restart', 'all', 1, { restart: {} }),
    plain('kill', 'one', 12, { kill: {} }),
    plain('wipe', 'one', 3, { kill: { wipe: true } }),
    withRestart(plain('disk', 'one', 4, { disk: { full: true } })),
  ],
  silences: [
    plain('partition', 'half', 16, isolation),
    // Longer than the usual `blockWithin`, so the others must go on without the node.
    plain('partition', 'one', 23, isolation),
    plain('pause', 'one', 14, { pause: {} }),
    plain('pause', 'all', 8, { pause: {} }),
  ],
  slowness: [
    plain('clock', 'one', 8, { clock: { ahead: '1h' } }),
    plain('clock', 'one', 8, { clock: { behind: '1h' } }),
    // Slower than the first timeout of most clients.
    plain('latency', 'all', 14, choose => ({ latency: { delay: `${choose.blocks(1.2)}ms` } })),
    plain('disk', 'all', 6, { disk: { delay: '300ms' } }),
    plain('loss', 'all', 8, { loss: { percent: '30%' } }),
    plain('cpu', 'one', 8, { cpu: { limit: '10m' } }),
  ],
} as const satisfies Record<string, readonly Variant[]>
