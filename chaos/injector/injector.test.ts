import { describe, expect, test } from 'vitest'
import type { Link, LinkRow } from '../../api/control/link.ts'
import { primitiveNames } from '../../runtime/network/preflight.ts'
import type { ExperimentFault } from '../model/values.ts'
import { chooseInjector, whyUnsupported } from './injector.ts'

const row = (link: Partial<Link>): LinkRow => ({
  id: 'f',
  endsAt: 0,
  classes: [
    { direction: 'out', link: { drop: false, ...link }, peers: [{ name: 'z', host: '10.0.0.9', peerId: 'z' }] },
  ],
})
const cut = [row({ drop: true })]
const slow = [row({ delayMs: 50 })]
const all = primitiveNames.map(name => ({ name, present: true }))
const withoutNetem = all.map(({ name, present }) =>
  name === 'netem' ? { name, present: false, reason: 'no such qdisc' } : { name, present },
)
const needs = (rows: LinkRow[], ...nodes: string[]) => new Map(nodes.map(node => [node, rows]))

describe('chooses the injector', () => {
  test.each([
    {
      name: 'the kernel, where every node that gets rows has an agent that can',
      injector: 'auto',
      needed: needs(cut, 'a', 'b'),
      found: [
        { node: 'a', primitives: all },
        { node: 'b', primitives: withoutNetem },
      ],
      fidelity: 'kernel',
      says: [],
    },
    {
      name: 'the nodes, where one has no agent',
      injector: 'auto',
      needed: needs(cut, 'a', 'b'),
      found: [
        { node: 'a', primitives: all },
        { node: 'b', primitives: undefined, reason: 'no net agent' },
      ],
      fidelity: 'userspace',
      says: ['b: no net agent'],
    },
    {
      name: 'the nodes, when a kernel lacks a feature that a link needs',
      injector: 'auto',
      needed: needs(slow, 'a'),
      found: [{ node: 'a', primitives: withoutNetem }],
      fidelity: 'userspace',
      says: ['a: the kernel lacks netem (no such qdisc)'],
    },
    {
      name: 'only the kernel when the experiment says so, with the reason why it is not possible',
      injector: 'kernel',
      needed: needs(slow, 'a'),
      found: [{ node: 'a', primitives: withoutNetem }],
      fidelity: 'userspace',
      says: ['a: the kernel lacks netem (no such qdisc)'],
    },
    {
      name: 'the nodes when the experiment says so',
      injector: 'userspace',
      needed: needs(cut, 'a'),
      found: [{ node: 'a', primitives: all }],
      fidelity: 'userspace',
      says: [],
    },
    {
      name: 'the kernel when the experiment says so and no link rows are needed',
      injector: 'kernel',
      needed: needs([]),
      found: [],
      fidelity: 'kernel',
      says: [],
    },
    {
      name: 'the nodes, with a reason that many share given once',
      injector: 'auto',
      needed: needs(cut, ...'abcdefgh'),
      found: [],
      fidelity: 'userspace',
      says: ['a, b, c, d, e, f and 2 more: no net agent'],
    },
  ] as const)('$name', ({ injector, needed, found, fidelity, says }) => {
    expect(chooseInjector(injector, needed, found)).toEqual({ fidelity, reasons: says })
  })
})

describe('faults that cannot be injected', () => {
  const latency = (reordering?: number): ExperimentFault => ({
    name: 'far',
    atMs: 0,
    durationMs: 1,
    select: {},
    action: { kind: 'latency', delayMs: 50, jitterMs: 0, correlation: 0, ...(reordering && { reordering }) },
  })
  const damage: ExperimentFault = { ...latency(), action: { kind: 'corruption', corruption: 0.1 } }
  const lacks = ['a: the kernel lacks netem']
  test.each([
    ['auto', latency(), 'userspace', lacks, undefined],
    ['kernel', latency(), 'userspace', lacks, '`injector: kernel` is not possible: a: the kernel lacks netem'],
    ['auto', latency(0.1), 'kernel', [], undefined],
    ['auto', latency(0.1), 'userspace', lacks, undefined],
    ['auto', damage, 'kernel', [], undefined],
    ['auto', damage, 'userspace', lacks, /^corruption needs the kernel.*: a: the kernel lacks netem$/],
    ['userspace', damage, 'userspace', [], /the experiment says `injector: userspace`$/],
  ] as const)('injector %s, %j, %s of %j', (injector, fault, fidelity, reasons, expected) => {
    const refusal = whyUnsupported({ injector, faults: [fault] }, { fidelity, reasons })
    if (expected instanceof RegExp) expect(refusal).toMatch(expected)
    else expect(refusal).toBe(expected)
  })
})
