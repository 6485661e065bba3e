import { expect, test } from 'vitest'
import { checkAgainst } from '../../experiment/check.ts'
import { experimentKind } from '../../experiment/document.ts'
import { resolveExperiment } from '../../experiment/resolve.ts'
import { Reachability } from '../../model/network/connectivity.ts'
import { rowsOf } from '../../model/network/link-rules.ts'
import { compile } from '../compile.ts'

const nodesOf = (validators: number, twins: number) =>
  Array.from({ length: validators }, (_, index) => ({
    name: `v-${index}`,
    group: 'v',
    role: 'miner',
    region: 'default',
    host: '',
    peerId: '',
    ...(index < twins && { twin: { name: `twin-${index}`, host: '', peerId: '' } }),
  }))
const experimentOf = (...faults: object[]) =>
  experimentKind.schema.parse({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'ChaosExperiment',
    metadata: { name: 'twins' },
    spec: {
      testnet: 'net',
      faults: faults.map((fault, index) => ({ name: `f${index}`, duration: '5s', twins: {}, ...fault })),
    },
  })

test.each([
  [4, 1, ['v-1', 'v-2']],
  [4, 2, ['v-2']],
  [7, 1, ['v-1', 'v-2', 'v-3', 'v-4']],
  [7, 3, ['v-3', 'v-4']],
])('of %i validators with %i twins, the side of the twins has a quorum with %j', (validators, twins, side) => {
  expect(compile(resolveExperiment(experimentOf({})), nodesOf(validators, twins))[0]!.sides![1]).toEqual(side)
})

test('both sides hear the key of a twinned validator, and only the selected twin gets a row', () => {
  const nodes = nodesOf(4, 2)
  const [fault] = compile(resolveExperiment(experimentOf({ select: { names: ['v-0'] } })), nodes)
  const network = new Reachability(nodes, [fault!])
  expect([...network.heardBy('v-1')].sort()).toEqual(['twin-0', 'v-0', 'v-1', 'v-2'])
  expect([...network.heardBy('v-3')].sort()).toEqual(['v-0', 'v-3'])
  expect([...rowsOf(fault!, nodes, 'id', 0).keys()]).toEqual(['v-0', 'v-1', 'v-2', 'v-3', 'twin-0'])
})

test.each([
  [0, [{}], 'the testnet has no twins'],
  [1, [{ select: { names: ['v-0', 'v-1'] } }], 'selects validators without a twin'],
  [1, [{ select: { count: 2 } }], 'selects validators without a twin'],
  [1, [{ select: { pick: 'most-weight' } }], 'cannot pick'],
  [4, [{}], 'leaves the twins alone'],
  [1, [{ twins: { with: ['w'] } }], 'no group or node `w`'],
  [1, [{}, { at: '4s' }], 'overlaps with'],
  [1, [{}, { at: '5s' }], undefined],
  [1, [{}, { when: { after: 'f0' } }], undefined],
])('with %i twins, %j is refused with: %s', (twins, faults, message) => {
  expect(checkAgainst(experimentOf(...faults), 'net', nodesOf(4, twins)).map(each => each.message)).toEqual(
    message ? [expect.stringContaining(message)] : [],
  )
})

test('refuses a selection that names a twin, instead of acting on the other names alone', () => {
  const nodes = [...nodesOf(4, 1), { name: 'twin-0', group: 'twin', role: 'twin', region: 'default' }]
  const kill = { twins: undefined, kill: {}, select: { names: ['v-1', 'twin-0'] } }
  expect(checkAgainst(experimentOf(kill), 'net', nodes)).toMatchObject([
    { message: expect.stringContaining('`twin-0` names twins') },
  ])
})
