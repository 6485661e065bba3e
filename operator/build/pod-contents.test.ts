import { expect, test } from 'vitest'
import { LAYOUT_VARIABLE } from '../../api/cluster/pod-layout.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { expand } from '../../testnet/expand.ts'
import { operatorConfigSchema } from '../config.ts'
import type { ConfigMap, NetworkPolicy, StatefulSet } from '../runtime/resource.ts'
import type { BuildInput } from './input.ts'
import { pullPolicyOf } from './pod-contents.ts'
import { runnerPodOptions } from './pod-options.ts'
import { testnetObjects } from './testnet-objects.ts'

const settingsWith = (nodes: object) =>
  operatorConfigSchema.parse({ namespace: 's', nodes: { image: 'trellis-node:1', ...nodes }, operator: { pod: {} } })

function built({ exec = {}, pod = {}, scripts = undefined as object[] | undefined, nodes = {} }) {
  const client = { exec: { command: ['chaind'], status: ['state'], ...exec } }
  const spec = {
    image: 'c:1',
    chain: { protocol: 'exec' },
    scripts,
    defaults: { pod },
    groups: [{ name: 'm', role: 'miner', client }],
  }
  const document = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 't' }, spec }
  const { value } = parseResources(JSON.stringify(document), 't.yaml')[0]!
  if (value.kind !== 'Testnet') throw new Error('no Testnet')
  const input: BuildInput = {
    spec: value.spec,
    expanded: expand(value),
    namespace: 'lab',
    owner: { apiVersion: 'v1', kind: 'Testnet', name: 't', uid: 'u' },
    settings: settingsWith(nodes),
    adminToken: 'a-token-of-the-test',
  }
  const objects = testnetObjects(input).map(({ object }) => object)
  const { template } = (objects.find(({ kind }) => kind === 'StatefulSet') as StatefulSet).spec!
  const layout = template.spec!.containers[0]!.env!.find(({ name }) => name === LAYOUT_VARIABLE)?.value
  return { input, objects, template, pod: template.spec!, layout: JSON.parse(layout ?? '{}') }
}

test.each([
  ['r.io/app:dev', 'r.io/trellis-node:1', undefined, 'Always'],
  ['me/app:dev', 'r.io/trellis-node:1', undefined, 'Always'],
  ['r.io/app:dev', 'r.io/trellis-node:1', 'Never', 'Never'],
  [`r.io/app@sha256:${'0'.repeat(64)}`, 'r.io/trellis-node:1', undefined, 'IfNotPresent'],
  ['app:dev', 'r.io/trellis-node:1', undefined, 'IfNotPresent'],
  ['r.io/app:dev', 'trellis-node:1', undefined, 'IfNotPresent'],
  ['r.io/trellis-node:1', 'r.io/trellis-node:1', undefined, 'IfNotPresent'],
] as const)('%s beside %s, with the policy %s, is pulled %s', (image, ours, imagePullPolicy, expected) =>
  expect(pullPolicyOf(image, { imagePullPolicy }, settingsWith({ image: ours }).nodes)).toBe(expected),
)

test('a pod has the usual user, a named one, or none', () => {
  const userOf = (securityContext?: object) => built({ pod: { securityContext } }).pod.securityContext
  expect(userOf()).toMatchObject({ runAsNonRoot: true, runAsUser: 65_532, fsGroup: 65_532 })
  expect(userOf({ runAsUser: 1000 })).toMatchObject({ runAsNonRoot: true, runAsUser: 1000 })
  expect(Object.keys(userOf({})!).sort()).toEqual(['fsGroupChangePolicy', 'runAsNonRoot', 'seccompProfile'])
})

test('a client may have the ports 8080 and 80', () => {
  const { pod } = built({ exec: { ports: { api: 8080, web: 80 } } })
  const numbers = pod.containers[0]!.ports!.map(({ containerPort }) => containerPort)
  expect(numbers).toEqual([17_400, 17_401, 17_402, 17_403, 8080, 80])
  expect(pod.securityContext!.sysctls).toEqual([{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }])
})

test('a process with an image gets a container with the variables and volumes', () => {
  const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 's', key: 'k' } } }]
  const { pod, layout, input } = built({
    exec: { processes: [{ name: 'el', image: 'geth:1', command: ['geth'] }] },
    pod: { env, volumes: [{ name: 'keys', emptyDir: {} }], volumeMounts: [{ name: 'keys', mountPath: '/keys' }] },
  })
  const keeper = pod.initContainers!.at(-1)!
  expect(keeper).toMatchObject({ name: 'process-el', image: 'geth:1', env: expect.arrayContaining(env) })
  expect(keeper.volumeMounts!.map(({ name }) => name)).toEqual(['data', 'sidecar', 'tmp', 'extra-keys'])
  expect(layout).toEqual({ containers: [{ process: 'el', program: 'geth' }] })
  // A runner has a token, so nothing that could change its program may reach it.
  expect(Object.keys(runnerPodOptions(input.spec, undefined))).toEqual(['labels', 'annotations'])
})

test('scripts keep their places to each other, and a changed one makes a new revision', () => {
  const withText = (text: string) =>
    built({
      exec: { command: ['./run.sh', '../lib', './data'] },
      scripts: [
        { path: './run.sh', executable: true, text },
        { path: '../lib/a.txt', text: '' },
      ],
    })
  const { pod, layout, objects, template } = withText('one')
  expect(layout.scripts).toBe('/opt/trellis-scripts/_')
  const { name, items } = pod.volumes!.find(volume => volume.name === 'scripts')!.configMap!
  expect(items).toEqual([
    { key: 'script-0', path: 'root/_/run.sh', mode: 0o555 },
    { key: 'script-1', path: 'root/lib/a.txt', mode: 0o444 },
  ])
  const map = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === name) as ConfigMap
  expect(map.data!['script-0']).toBe('one')
  expect(withText('two').template).not.toEqual(template)
})

test('egress gets a policy of its own, and the architecture a selector', () => {
  const egress = [{ to: [{ ipBlock: { cidr: '10.1.0.0/16' } }], ports: [{ port: 443 }] }]
  const { objects, pod } = built({ pod: { egress, nodeSelector: { pool: 'a' } }, nodes: { architecture: 'arm64' } })
  const policy = objects.find(({ metadata }) => metadata.name === 't-m.egress') as NetworkPolicy
  expect(policy.spec).toMatchObject({ policyTypes: ['Egress'], egress })
  expect(pod.nodeSelector).toEqual({ pool: 'a', 'kubernetes.io/arch': 'arm64' })
})

test.each([
  [{ volumes: [{ name: 'a', hostPath: { path: '/' } }] }, 'hostPath'],
  [{ volumes: [{ name: 'a', projected: {} }] }, 'projected'],
  [{ volumeMounts: [{ name: 'keys', mountPath: '/k' }] }, '`keys` is not in `volumes`'],
  [{ volumes: [{ name: 'a', emptyDir: {} }], volumeMounts: [{ name: 'a', mountPath: '/x/../opt' }] }, 'overlaps'],
  [{ env: [{ name: 'POD_NAME', value: 'other' }] }, 'is set by Trellis'],
  [{ env: [{ name: 'A' }] }, 'needs one source'],
  [{ securityContext: { runAsUser: 0 } }, 'is root'],
])('refuses the pod %j', (pod, message) => expect(() => built({ pod })).toThrow(message))
