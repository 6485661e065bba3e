// The life of one testnet with real kubelets and volumes. test/operator/life.api.test.ts tests what the operator decides.
// @module-tag full
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { GROUP_LABEL, podName, TESTNET_LABEL } from '../../../operator/build/names.ts'
import { type Pod, resource, resources } from '../../../operator/runtime/resource.ts'
import { prometheusPrograms } from '../../observability/debian-prometheus.ts'
import { Prometheus } from '../../observability/prometheus.ts'
import { installed, release } from '../chart.ts'
import { create, evict, get, list, remove } from '../cluster-api.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { objectsOf, untilNothingIsLeft } from '../leftovers.ts'
import { boot, miners, type RunningTestnet, TestNamespace, testnetKind } from '../testnets.ts'
import { shellIn } from '../typed.ts'
import { given, notOurMachines } from '../under-test.ts'
import { until } from '../until.ts'

const READY_MS = 90_000
const storageClasses = resource('storage.k8s.io/v1', 'StorageClass', 'storageclasses', { namespaced: false })
const className = `trellis-life-${process.pid}`
const found = await prometheusPrograms()

describe.skipIf(notOurMachines)('a testnet with volumes', () => {
  let space: TestNamespace
  let testnet: RunningTestnet

  beforeAll(async () => {
    await installed()
    // The controller manager provisions them, and the harness opens their folders to users that are not root.
    const provisioned = { metadata: { name: className }, provisioner: 'kubernetes.io/host-path' }
    await create(storageClasses, { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', ...provisioned })
    space = await TestNamespace.create('life')
    const defaults = { storage: { size: '64Mi', className, whenScaled: 'Delete' } }
    testnet = await space.testnet('net', [boot, miners(2)], { network: { stack: 'kademlia' }, defaults })
    await testnet.untilReady(READY_MS)
  })
  afterAll(async () => {
    await space?.remove()
    await remove(storageClasses, { name: className })
  })

  const claims = async () =>
    (await list(resources.persistentVolumeClaims, space.name)).map(({ metadata }) => metadata.name).toSorted()

  // Debian's Prometheus is built without the discovery of Kubernetes, so the file of targets is made here.
  test.skipIf('missing' in found)(
    'is scraped by the annotations of its pods, with the labels of the operator',
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'trellis-scrape-'))
      onTestFinished(() => rmSync(folder, { recursive: true }))
      const pods = (await Promise.all([space.name, release.namespace].map(name => list(resources.pods, name)))).flat()
      const targets = join(folder, 'targets.json')
      writeFileSync(targets, JSON.stringify(pods.flatMap(targetOf)))
      const within = inNetworkOf(await nodePid(given.machines!, 'switch'))
      const program = 'prometheus' in found ? found.prometheus : ''
      const prometheus = await Prometheus.start({ program, targets: [targets], within })
      onTestFinished(() => prometheus.stop())
      const ofTestnet = `{namespace="${space.name}",testnet="net"}`
      const describeTargets = async () => JSON.stringify(await prometheus.targets(), null, 1)
      const seen = await until(
        'one chain, as the operator sees it',
        { withinMs: 45_000, describe: describeTargets },
        async () => {
          const joined = `trellis_node_head_height${ofTestnet} * on (namespace, testnet, group, node) trellis_testnet_node_branch`
          const [nodes, chains] = await Promise.all([
            prometheus.query(joined),
            prometheus.query(`trellis_testnet_head_groups${ofTestnet}`),
          ])
          return nodes.length === 3 && chains.length === 1 && chains[0]!.value === 1 && nodes
        },
      )
      expect(seen.map(({ metric }) => metric.node).sort()).toEqual(['boot-0', 'miner-0', 'miner-1'])
      for (const { metric } of seen) expect(Object.keys(metric).filter(label => /^exported_/.test(label))).toEqual([])
      const leads = 'leader_election_master_status == 1 and on (job, instance) trellis_operator_cached_objects'
      expect(await prometheus.query(leads)).not.toEqual([])
    },
  )

  test('shows its heights to a user with the role `edit`, and says what one with `view` lacks', async () => {
    const shell = await shellIn(space.name)
    onTestFinished(shell.remove)
    const as = (role: 'edit' | 'view', line: string) => shell.type(`export KUBECONFIG=$PWD/${role}.yaml; ${line}`)
    for (const role of ['edit', 'view'])
      await shell.type(`set -e
        kubectl create serviceaccount ${role}
        kubectl create rolebinding ${role} --clusterrole=${role} --serviceaccount=${space.name}:${role}
        token=$(kubectl create token ${role})
        cp "$KUBECONFIG" ${role}.yaml
        kubectl --kubeconfig ${role}.yaml config set-credentials ${role} --token="$token"
        kubectl --kubeconfig ${role}.yaml config set-context --current --user=${role}`)
    const heights = await testnet.until('every node has a height', 60_000, async () => {
      const { stdout, stderr } = await as('edit', 'kubectl trellis nodes -o json')
      expect(stderr).toContain('requires permission to `get` services/proxy')
      return (JSON.parse(stdout) as { height: number | null }[]).every(({ height }) => height !== null) && stderr
    })
    expect(heights).toContain('this list comes from the nodes themselves')
    expect((await as('view', 'kubectl trellis nodes')).stderr).toMatch(/the pods alone: .*pods\/portforward/)
  })

  test('grows and shrinks without restarting its other nodes, and deletes the volumes that it no longer needs', async () => {
    const uids = async () => (await testnet.pods()).map(({ metadata }) => metadata.uid)
    const before = await uids()
    const kept = await claims()
    await testnet.change({ groups: [boot, miners(3), { name: 'watcher', role: 'full' }] })
    expect((await testnet.untilReady(READY_MS)).nodes).toMatchObject({ desired: 5, ready: 5 })
    await testnet.change({ groups: [boot, miners(2)] })
    await testnet.until('all of the removed nodes is gone', 90_000, async () =>
      (await objectsOf(space.name, 'net')).every(name => !/net-(watcher|miner-2)/.test(name)),
    )
    expect([await uids(), await claims()]).toEqual([before, kept])
  })

  test('lets a drain evict one node at a time, and rolls out a new image', async () => {
    await testnet.untilReady(READY_MS)
    const evictNode = (node: string) => evict({ namespace: space.name, name: podName('net', node) })
    await testnet.until('one is evicted', 60_000, () => evictNode('miner-0').then(() => true))
    await expect(evictNode('miner-1')).rejects.toThrow('disruption budget')

    await testnet.change({ image: given.nextNodeImage })
    await testnet.until('all nodes have the new image', 2 * READY_MS, async () => {
      const images = (await testnet.pods()).map(({ spec }) => spec!.containers[0]!.image)
      return images.filter(image => image === given.nextNodeImage).length === 3
    })
    await testnet.untilReady(READY_MS)
  })

  test('has no pods while it is suspended, and resumes with its chain', async () => {
    const { finalized } = await testnet.nodeStatus('miner-0')
    expect(finalized.height).toBeGreaterThan(0)
    await testnet.change({ suspend: true })
    await testnet.until('no pods', 60_000, async () => (await testnet.pods()).length === 0)
    await testnet.untilCondition('Provisioned', 'False', 30_000, 'Suspended')
    await testnet.change({ suspend: false })
    await testnet.untilReady(READY_MS)
    expect(await testnet.node('miner-1', `/v1/blocks/${finalized.height}`)).toMatchObject({ hash: finalized.hash })
  })

  test('goes with its data when its time is over', async () => {
    const ageMs = Date.now() - Date.parse((await testnet.stored()).metadata.creationTimestamp!)
    await testnet.change({ ttl: `${Math.ceil(ageMs / 1_000) + 2}s` })
    await testnet.until('it is gone', 60_000, async () => (await get(testnetKind, testnet)) === undefined)
    await untilNothingIsLeft(space.name, 'net')
  })
})

function targetOf({ metadata, status }: Pod): object[] {
  const { namespace = '', name, annotations = {}, labels = {} } = metadata
  if (annotations['prometheus.io/scrape'] !== 'true' || !status?.podIP) return []
  const testnet = labels[TESTNET_LABEL]
  const group = labels[GROUP_LABEL]
  const ofNode = testnet !== undefined && { testnet, group, node: name.slice(testnet.length + 1) }
  return [
    {
      targets: [`${status.podIP}:${annotations['prometheus.io/port']}`],
      labels: { namespace, pod: name, ...ofNode, __metrics_path__: annotations['prometheus.io/path'] },
    },
  ]
}
