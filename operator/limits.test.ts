import { expect, test } from 'vitest'
import type { Testnet } from '../api/testnet/testnet.ts'
import { chartLimitsSchema, checkChartLimits, openLimits } from './limits.ts'
import { problemLines } from './stored-document.ts'

const specWith = (group: object) => ({ defaults: {}, groups: [group] }) as Testnet['spec']
const balancer = (cidr: string) => ({ expose: { type: 'LoadBalancer', from: [{ ipBlock: { cidr } }] } })
const host = (rpc: string) => ({ expose: { ingress: { hosts: { rpc } } } })
const to = (peer: object) => ({ pod: { egress: [{ to: [peer] }] } })
const copying = (spec: object) => ({ pod: { volumes: [{ ephemeral: { volumeClaimTemplate: { spec } } }] } })
const limits = chartLimitsSchema.parse({
  serviceTypes: ['ClusterIP', 'LoadBalancer'],
  hosts: ['*.example.com'],
  tolerations: ['pool*', '**'],
})

test.each<[object, boolean]>([
  [balancer('10.1.0.0/16'), true],
  [balancer('fd00::/64'), true],
  [balancer('10.0.0.0/7'), false],
  [balancer('11.0.0.0/16'), false],
  [balancer('::ffff:10.0.0.0/104'), false],
  [host('a.example.com'), true],
  [host('a.example.com.other.org'), false],
  [host('a-example.com'), false],
  [{ pod: { tolerations: [{ key: 'pool-a' }] } }, true],
  [{ pod: { tolerations: [{ key: '', operator: 'Exists' }] } }, false],
  [to({ podSelector: {} }), true],
  [to({ podSelector: {}, namespaceSelector: {} }), false],
  [to({ ipBlock: { cidr: '169.254.169.254/32' } }), false],
  [copying({ dataSource: { name: 'trellis-user-chain' } }), true],
  [copying({ dataSourceRef: { name: 'database' } }), false],
  [copying({ selector: {} }), false],
])('%j is allowed: %s', (group, isAllowed) => {
  expect(checkChartLimits(specWith(group), limits).length === 0).toBe(isAllowed)
  expect(checkChartLimits(specWith(group), openLimits)).toEqual([])
})

test("a violation names the field and the chart's value", () => {
  expect(problemLines(checkChartLimits(specWith({ pod: { labels: { app: 'payments' } } }), limits))).toEqual([
    "spec.groups[0].pod.labels has `app`, but `limits.podLabels` of the operator's chart allows only user.trellis.dev/*: change the Testnet, or have the administrator of the cluster add it there",
  ])
})
