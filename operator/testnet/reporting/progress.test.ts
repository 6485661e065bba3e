import { expect, test } from 'vitest'
import type { Condition } from '../../../api/cluster/conditions.ts'
import type { Cause } from './causes.ts'
import { type ProgressInput, withProgress } from './progress.ts'

const T0 = Date.parse('2026-05-01T12:00:00Z')

type Moment = Omit<ProgressInput, 'testnet' | 'conditions'> & {
  readonly second: number
  /** Of `Ready`, which is true with `Healthy`. */
  readonly reason: string
  readonly generation?: number
}

/** The last condition after each moment, whose status is stored for the next. */
function follow(...moments: Moment[]): string[] {
  let status: ProgressInput['testnet']['status']
  return moments.map(({ second, reason, generation = 1, ...facts }) => {
    const holds = reason === 'Healthy' ? 'True' : 'False'
    const ready: Condition = { type: 'Ready', status: holds, reason, message: 'm', lastTransitionTime: '' }
    const testnet = { metadata: { name: 'net', generation }, ...(status && { status }) }
    const conditions = withProgress({ ...facts, testnet, conditions: [ready] }, T0 + second * 1_000)
    status = { conditions, nodes: { desired: 3, ready: facts.readyNodes ?? 0, summary: '' } }
    const last = conditions.at(-1)
    return last ? `${last.type} ${last.reason}` : 'none'
  })
}
const at = (reason: string, ...seconds: number[]): Moment[] => seconds.map(second => ({ second, reason }))
const cause = (reason: Cause['reason']): Cause => ({ reason, message: 'm', pods: 1 })

test.each(['Invalid', 'TooLarge'])('%s stalls a testnet immediately', reason => {
  expect(follow(...at(reason, 0))).toEqual([`Stalled ${reason}`])
})

test.each([
  ['NameTaken', 30],
  ['AdmissionRefused', 30],
  ['ImagePull', 60],
  ['CrashLoop', 120],
  ['HeadsDiffer', 120],
])('%s stalls a testnet after %i s, until it is ready', (reason, seconds) => {
  expect(follow(...at(reason, 0, seconds - 1, seconds, seconds + 5), ...at('Healthy', 999))).toEqual([
    `Reconciling ${reason}`,
    `Reconciling ${reason}`,
    `Stalled ${reason}`,
    `Stalled ${reason}`,
    'Ready Healthy',
  ])
})

test.each(['Starting', 'QuotaExceeded', 'Unschedulable', 'VolumeNotBound', 'NodeLost', 'NothingFinalized'])(
  '%s never stalls a testnet',
  reason => {
    expect(follow(...at(reason, 0, 86_400)).at(-1)).toBe(`Reconciling ${reason}`)
  },
)

const slow = { reason: 'HeadsDiffer', blockIntervalMs: 60_000 }
const during = { reason: 'CrashLoop', experiment: 'kills' }
const withImage = (reason: string) => [0, 60].map(second => ({ second, reason, causes: [cause('ImagePull')] }))

test.each<[string, Moment[], string]>([
  ['a crash after a slow start', [...at('Starting', 0), ...at('CrashLoop', 600)], 'Reconciling CrashLoop'],
  [
    'two single crashes',
    [...at('CrashLoop', 0), ...at('Starting', 9), ...at('CrashLoop', 600)],
    'Reconciling CrashLoop',
  ],
  [
    'the old pods of a corrected spec',
    [...at('ImagePull', 0, 60), { second: 70, reason: 'ImagePull', generation: 2 }],
    'Reconciling ImagePull',
  ],
  [
    'a registry that serves the nodes one by one',
    [...at('ImagePull', 0), { second: 60, reason: 'ImagePull', readyNodes: 1 }],
    'Reconciling ImagePull',
  ],
  ['a client that is still syncing', at('NotWorking', 0, 3_600), 'Reconciling NotWorking'],
  ['a fork of a slow chain', [0, 1_199].map(second => ({ second, ...slow })), 'Reconciling HeadsDiffer'],
  ['crashes during an experiment', [0, 600].map(second => ({ second, ...during })), 'Reconciling ExperimentRunning'],
  ['crashes just after an experiment', [{ second: 0, ...during }, ...at('CrashLoop', 600)], 'Reconciling CrashLoop'],
  ['a rollout that moves on', withImage('RollingOut'), 'Reconciling RollingOut'],
  ['a rollout that a bad image has paused', withImage('RolloutPaused'), 'Stalled ImagePull'],
  ['a bad image beside a full quota', withImage('QuotaExceeded'), 'Stalled ImagePull'],
  ['a suspended testnet with pods', [{ second: 0, reason: 'Suspended', pods: 1 }], 'Reconciling Suspending'],
  ['a suspended testnet without pods', at('Suspended', 0), 'none'],
])('judges %s', (_name, moments, expected) => {
  expect(follow(...moments).at(-1)).toBe(expected)
})
