import { expect, test } from 'vitest'
import type { Pod } from '../runtime/resource.ts'
import { checkStored } from '../testnet/stored-testnet.ts'
import { nodeContainerName } from './members.ts'
import { MEMBER_GRACE_MS, nextMembers, selectionProblem } from './selection.ts'

const labels = { app: 'chain' }
const group = {
  name: 'all',
  role: 'validator',
  count: 1,
  pods: { labels, port: 80 },
  client: { exec: { api: 'cometbft' } },
}
const pod = (name: string, metadata: object = {}, spec: object = {}): Pod => ({
  metadata: { name, uid: name, labels, ...metadata },
  spec: { containers: [{ name: 'client' }], ...spec },
})
const deployed = (deployment: string, hash: string, suffix: string, more: object = {}): Pod =>
  pod(`${deployment}-${hash}-${suffix}`, {
    generateName: `${deployment}-${hash}-`,
    labels: { ...labels, 'pod-template-hash': hash },
    ownerReferences: [{ controller: true, kind: 'ReplicaSet', name: `${deployment}-${hash}` }],
    ...more,
  })
const going = { deletionTimestamp: '2026-01-01T00:00:00Z' }
const ofSet = { generateName: 's-', ownerReferences: [{ controller: true, kind: 'StatefulSet', name: 's' }] }

test.each<[string, Pod[], Pod[], string]>([
  ['sorts by number', [pod('n-10')], [pod('n-10'), pod('n-2')], 'n-2=n-2 n-10=n-10'],
  ['leaves out our own pods', [], [pod('a', { labels: { ...labels, 'app.kubernetes.io/part-of': 'trellis' } })], ''],
  ['leaves out a finished setup', [], [{ ...pod('a'), status: { phase: 'Succeeded' } }], ''],
  ['follows the name', [pod('a')], [pod('a', { uid: 'new' })], 'a=new'],
  ['waits for a pod that is ending', [pod('a')], [pod('a', going)], 'a=a'],
  ['drops a node that stays without a pod', [pod('a'), pod('b')], [pod('b')], 'b=b'],
  ['gives no node to another pod of a StatefulSet', [pod('s-0', ofSet)], [pod('s-1', ofSet)], 's-1=s-1'],
  [
    'follows each Deployment, also to a new revision',
    [deployed('a', 'h', 'x'), deployed('b', 'h', 'x')],
    [deployed('b', 'k', 'y'), deployed('a', 'h', 'x', going), deployed('a', 'h', 'z')],
    'a-h-x=a-h-z b-h-x=b-k-y',
  ],
  [
    'gives one replacement to one node',
    [deployed('a', 'h', 'x'), deployed('a', 'h', 'y')],
    [deployed('a', 'h', 'z')],
    'a-h-x=a-h-z',
  ],
  ['makes valid names', [], [pod('all'), pod('b.c')], 'all-2=all b-c=b.c'],
])('%s', (_, before, after, expected) => {
  const soon = nextMembers(nextMembers([], [group], before, 0), [group], after, 0)
  expect(soon.length).toBeGreaterThanOrEqual(before.length)
  const later = nextMembers(soon, [group], after, MEMBER_GRACE_MS)
  expect(later.map(({ name, uid }) => `${name}=${uid}`).join(' ')).toBe(expected)
})

test('takes the container that declares the port', () => {
  const containers = [{ name: 'exporter' }, { name: 'client', ports: [{ containerPort: 80 }] }]
  expect(nodeContainerName(group.pods, pod('a', {}, { containers }))).toBe('client')
})

test.each<[string, object, Pod]>([
  ['so does group other', { groups: [group, { ...group, name: 'other' }] }, pod('a')],
  ['network of its machine', {}, pod('a', {}, { hostNetwork: true })],
  ['whose containers are', {}, pod('a', {}, { containers: [{ name: 'x' }, { name: 'y' }] })],
  ['spec.network.topology', { network: { topology: { shape: 'ring' } } }, pod('a')],
])('refuses a selection: %s', (words, more, only) => {
  const testnet = checkStored({
    metadata: { name: 'net' },
    spec: { chain: { protocol: 'exec' }, groups: [group], ...more },
  }).valid!
  expect(selectionProblem(nextMembers([], testnet.spec.groups, [only], 0), testnet, [only])?.what).toContain(words)
})
