// `kill` ends processes without warning, and may take their pods or their chains too.

import { z } from 'zod'
import { restartPromises, resyncPromises } from '../../model/traits.ts'
import { faultOn, inTurn } from '../choices.ts'
import { processEffect } from '../families/process-effect.ts'
import { holdDown, plainKill, type Stagger, stagger, staggered } from '../families/processes.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({
  stagger,
  how: z
    .enum(['process', 'pod'])
    .default('process')
    .describe(
      '`process`: kills the process and keeps its pod. `pod`, on Kubernetes only: deletes the pod, which Kubernetes replaces immediately.',
    ),
  wipe: z
    .boolean()
    .default(false)
    .describe('The node comes back without its chain and has to sync again. Needs a `duration`.'),
})

type KillAction = Stagger & {
  readonly kind: 'kill'
  /** This is absent if the process is killed and the pod stays. */
  readonly how?: 'pod' | undefined
  /** This is absent if the node keeps its chain. */
  readonly wipe?: true | undefined
  /** Present when the wiped node must begin again with this release (testnet/experiments/implied-upgrades.ts). */
  readonly release?: 'previous'
}

export const killFault: FaultType<typeof schema, KillAction> = {
  meaning: 'Kills the processes of the selected nodes, and starts them again when the fault ends.',
  page: {
    title: 'crash a node',
    finds:
      'A node that cannot start after a crash, forgets final blocks, signs twice, or does not catch up. With `wipe`, a node that cannot sync from the beginning.',
    tookEffectWhen:
      'it killed the process of each target, which then neither answered nor made blocks; a node that was already down does not count',
    example: { file: 'examples/chaos/rolling-kills.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The process gets SIGKILL. The kernel keeps what it has written, so `kill` cannot find a missing `fsync`. Use [`powerLoss`](powerLoss.md) for that.',
      'In a container, `wipe` returns its volumes and `client.dataPaths` to their state before the first start. Name keys that the node makes itself in `client.exec.keep`. If nodes share a volume, name the part of each, as in `dataPaths: ["/chain/node{index}"]`.',
      'Without a `duration`, the nodes stay down until the end of the run.',
      'Transactions that waited in the memory of a killed node may be lost. That fails the run only if you set `heal.lostTransactions`.',
    ],
    forms: { 'By default': {}, 'With `how: pod`': { how: 'pod' } },
  },
  schema,
  resolve: fields => ({
    kind: 'kill',
    ...staggered(fields),
    ...(fields.how === 'pod' && { how: 'pod' }),
    ...(fields.wipe && { wipe: true }),
  }),
  mayLast: true,
  suitsServices: true,
  onOneProcess: 'kill',
  traits: ({ staggerMs, how, wipe, release }) => ({
    tests: wipe ? resyncPromises : restartPromises,
    process: 'kill',
    staggerMs,
    release,
    // A new pod may have no data.
    ...(how === 'pod' && { loses: Infinity, ends: 'by-itself', needs: ['deletePod'] }),
    ...(wipe && { loses: 'chain', standsAlone: true, searchKind: 'wipe' }),
  }),
  rules: ({ wipe }, { duration }) => [
    [
      wipe && duration === undefined,
      'kill.wipe',
      'needs a duration: a node that stays down never comes back without its data',
      'add a duration, for example `duration: 10s`',
    ],
  ],
  act: (compiled, run) => {
    const { how, wipe } = compiled.fault.action
    return holdDown(compiled, run, { how, wipe })
  },
  effect: processEffect,
  search: {
    variants: [
      { kind: 'kill', weight: 2, draw: faultOn(['one', 'one', 'spare', 'blocking'], [0, 20], () => ({ kill: {} })) },
      { kind: 'kill', draw: faultOn(['all'], [0, 6], choose => ({ kill: inTurn(choose) })) },
      { kind: 'kill', draw: choose => ({ action: { kill: {} }, nodes: [choose.validator()] }) },
      { kind: 'wipe', draw: faultOn(['one', 'one', 'spare'], [5, 12], () => ({ kill: { wipe: true } })) },
    ],
    extras: ['stagger'],
    simpler: ({ fault }) => (fault.action.wipe ? [plainKill] : []),
  },
}
