// Lists each kind of fault in its simplest strong form, as a person would try it first. A search begins with these.
// Each form is a `Variant`, whose `draw` picks the nodes.

import type { SearchKind } from '../../api/results/search.ts'
import type { FaultChoices, TargetSize, Variant, WrittenAction } from './choices.ts'
import { restartAfterFailedWrites } from './host/disk.ts'
import { isolation } from './partition/partition.ts'

/** Returns a variant that is one fault on nodes of this size, and lasts `blocks` block intervals. */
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

/** These forms end processes. In this table and those below, the forms that find the most bugs come first. */
export const crashes = {
  killAll: plain('kill', 'all', 1, { kill: {} }),
  powerLossOfAll: plain('powerLoss', 'all', 1, { powerLoss: {} }),
  restartAll: plain('restart', 'all', 1, { restart: {} }),
  killOne: plain('kill', 'one', 12, { kill: {} }),
  wipeOne: plain('wipe', 'one', 3, { kill: { wipe: true } }),
  fullDisk: { ...plain('disk', 'one', 4, { disk: { full: true } }), afterwards: restartAfterFailedWrites },
} satisfies Record<string, Variant>

/**
 * One validator is away for long. The others keep what they could not send to it, and it has much to fetch when it
 * returns.
 */
export const longAbsence = plain('kill', 'one', 64, { kill: {} })

/** Under these forms, some nodes hear nothing from the others. */
export const silences = {
  cutHalf: plain('partition', 'half', 16, isolation),
  // This is longer than the usual `blockWithin`, so the others must go on without the node.
  cutOne: plain('partition', 'one', 23, isolation),
  pauseOne: plain('pause', 'one', 14, { pause: {} }),
  pauseAll: plain('pause', 'all', 8, { pause: {} }),
} satisfies Record<string, Variant>

/** Under these forms, all nodes run and reach each other. */
export const impairments = {
  clockAhead: plain('clock', 'one', 6, { clock: { ahead: '1h' } }),
  clockBehind: plain('clock', 'one', 6, { clock: { behind: '1h' } }),
  // This is slower than the first timeout of most clients.
  slowLinks: plain('latency', 'all', 14, choose => ({ latency: { delay: `${Math.round(choose.blocks(1.2))}ms` } })),
  slowDisks: plain('disk', 'all', 6, { disk: { delay: '300ms' } }),
  lossyLinks: plain('loss', 'all', 8, { loss: { percent: '30%' } }),
  slowProcessor: plain('cpu', 'one', 8, { cpu: { limit: '10m' } }),
} satisfies Record<string, Variant>
