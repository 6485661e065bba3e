import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { scriptedCluster } from '../../test/support/scripted-api.ts'
import { removeAfterFaults } from './end-faults.ts'
import { remainingTestnets } from './remaining.ts'

const signal = new AbortController().signal

function daemonSetOf(namespace: string) {
  const annotations = { 'meta.helm.sh/release-name': 'trellis', 'meta.helm.sh/release-namespace': namespace }
  return { metadata: { name: namespace, namespace: 'agents', uid: namespace, annotations } }
}

const crashed = { containerStatuses: [{ state: { terminated: { exitCode: 1 } } }] }
const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const podOf = (owner: string, status: object) => ({
  metadata: { name: `of-${owner}`, namespace: 'agents', ownerReferences: [{ uid: owner }] },
  spec: { nodeName: 'machine' },
  status,
})

/** Removes the release in the namespace `ours`. The cluster refuses the requests whose path ends with `refused`. */
async function uninstall(refused?: string) {
  const steps: string[] = []
  const lines: string[] = []
  let own = [podOf('ours', crashed)]
  const cluster = await scriptedCluster((method, path) => {
    const last = basename(path)
    if (last === refused) return 403
    if (method === 'DELETE') {
      steps.push(`delete ${last}`)
      own = [podOf('ours', ready)]
      return {}
    }
    if (last === 'configmaps') return [{ data: { 'config.json': '{ "runner": { "agentPort": 1 } }' } }]
    if (last === 'daemonsets') return [daemonSetOf('theirs'), daemonSetOf('ours')]
    return path.endsWith('/namespaces/agents/pods') ? [podOf('theirs', crashed), ...own] : []
  })
  const remove = async () => {
    steps.push('helm')
    own = []
  }
  const output = { print: (line: string) => lines.push(line), update() {} }
  await removeAfterFaults(cluster, { namespace: 'ours', isOnlyAgents: false, remove }, output, signal)
  return { steps, lines }
}

test('replaces and awaits only the agents of its own release', async () => {
  expect(await uninstall()).toEqual({ steps: ['delete of-ours', 'helm'], lines: [] })
})

test.each([
  ['configmaps', 'kubectl get chaosexperiments'],
  ['chaosexperiments', 'kubectl get chaosexperiments'],
  ['daemonsets', 'replace those pods'],
  ['pods', 'replace those pods'],
  ['of-ours', 'replace those pods'],
])('runs Helm although the request for %s is refused, and says what to do', async (refused, fix) => {
  const { steps, lines } = await uninstall(refused)
  expect(steps).toContain('helm')
  expect(lines[0]).toContain(fix)
})

test('says what stays to a user who may not list all testnets', async () => {
  expect(await remainingTestnets(await scriptedCluster(() => 403), signal)).toContain('any testnets keep running')
})
