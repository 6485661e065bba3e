// The net agents. The verdict in pods: two halves that the kernel keeps apart, run by the command.
// Then a client that talks over QUIC. The other cases run without agents.
// @module-tag full
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import type { Verdict } from '../../../api/results/verdict.ts'
import { LEASE_MS } from '../../../chaos/model/run-length.ts'
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { podName } from '../../../operator/build/names.ts'
import { AGENT_AUDIENCE } from '../../../operator/chaos/names.ts'
import { type Pod, resource, resources } from '../../../operator/runtime/resource.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { NEWEST_COMETBFT } from '../../clients/testnet.ts'
import { exampleOf } from '../../guide-examples.ts'
import { expectResult } from '../../support/overload.ts'
import { agentPods, setAgents } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { remove } from '../cluster-api.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { Experiments } from '../experiments.ts'
import { countRuleMembers, readRuleset, recreateUnderCut } from '../kernel-rules.ts'
import { crashAll } from '../pod-processes.ts'
import { miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { given, notOurMachines } from '../under-test.ts'

const halves = (name: string) => `<<'EOF'
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: ${name} }
spec:
  testnet: net
  injector: kernel
  faults:
    - { name: halves, duration: 20s, partition: { shape: halves } }
  heal: { within: 60s, lostTransactions: 0 }
EOF`

beforeAll(() => (notOurMachines ? undefined : setAgents(true)))
afterAll(() => (notOurMachines ? undefined : setAgents(false)))

describe.skipIf(notOurMachines)('a partition by the kernel', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments
  let shell: Shell
  let names: string[]
  // A repeated test needs another name.
  let runs = 0

  beforeAll(async () => {
    space = await TestNamespace.create('chaos-partition')
    const spec = { network: { topology: { shape: 'full' } } }
    testnet = await space.testnet('net', [miners(4)], spec)
    chaos = new Experiments(testnet)
    shell = await shellIn(space.name)
    await testnet.untilReady(120_000)
    names = (await testnet.pods()).map(pod => pod.metadata.name)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  const ruleset = (pod: string) => readRuleset(space.name, pod)
  const members = () => Promise.all(names.map(pod => countRuleMembers(space.name, pod)))

  test('is in force in every pod, heals, and is reported with its verdict', async () => {
    const name = `cut-${++runs}`
    const seeRules = async (): Promise<void> => {
      await chaos.untilInForce(name)
      // All pods begin the cut at one agreed second, soon after they have their rules.
      await testnet.until('every pod drops what comes from the other side', 15_000, async () =>
        (await members()).every(count => count >= 2),
      )
    }
    const line = `kubectl trellis chaos run - --report cut.html --record run.json -o json ${halves(name)}`
    const [{ stdout, stderr }] = await Promise.all([shell.type(`{ ${line}\n} || test $? -le 2`), seeRules()])
    const verdict = JSON.parse(stdout) as Verdict
    const { stdout: described } = await shell.type(`kubectl describe chaos ${name}`)
    expectResult(verdict, 'passed')
    expect(described).toMatch(/\nEvents:.* Planned .* fault halves began on .* fault halves ended/s)
    expect(described.split('\n').length, described).toBeLessThanOrEqual(100)
    expect(stderr).toMatch(/fault halves, \d+ s left \| side 1: [\w ]+ at \d+ \(.*\) \| side 2: [\w ]+ at \d+ \(/)
    expect(stderr).not.toContain('the worse result')
    expect(await chaos.status(name)).toMatchObject({
      phase: 'Passed',
      fidelity: 'kernel',
      healTime: expect.stringMatching(/^\d+\.\ds$/),
      record: expect.stringContaining(name),
    })
    expect(await members()).toEqual([0, 0, 0, 0])
    expect(JSON.parse((await shell.type('trellis chaos judge run.json -o json')).stdout)).toEqual(verdict)
  })

  test.each([
    ['evicted', 'evicted or deleted'],
    ['killed', 'its runner was lost'],
  ])('is lifted and judged as far as it came when its runner is %s', async (how, reason) => {
    await chaos.apply(how, {
      ...withoutWaiting,
      faults: [
        { name: 'halves', duration: '10m', partition: { shape: 'halves' } },
        { name: 'down', at: '3s', duration: '10m', select: { names: ['miner-0'] }, kill: {} },
      ],
    })
    await testnet.until('the node is down', 120_000, async () => (await chaos.status(how))?.faults?.[1]?.injected === 1)
    const [runner] = await chaos.runners(how)
    if (how === 'killed') await crashAll(given.machines!, [runner!.metadata.uid!])
    else await remove(resources.pods, runner!.metadata, {})
    await chaos.untilOver(how)
    const status = await chaos.status(how)
    expect(status).toMatchObject({
      phase: 'Inconclusive',
      message: expect.stringContaining(reason),
      record: expect.stringContaining(how),
    })
    expect(status.message).not.toContain('could not be lifted')
    expect(await members()).toEqual([0, 0, 0, 0])
    await testnet.untilReady(120_000)
  })

  test('covers a pod that comes back, and is gone at once when it is aborted', async () => {
    await chaos.apply('covered', {
      ...withoutWaiting,
      injector: 'kernel',
      faults: [{ name: 'halves', duration: '10m', partition: { shape: 'halves' } }],
    })
    await chaos.untilInForce('covered')
    // How long that takes depends on the machine: `npm run bench -- chaos-cluster` measures it.
    const { ip } = await recreateUnderCut(testnet, 'miner-0', 2)
    const others = names.filter(other => other !== podName('net', 'miner-0'))
    const naming = async () => (await Promise.all(others.map(ruleset))).filter(text => text.includes(ip))
    // On the other side of the cut are two, and each of them names it.
    await expect.poll(naming, { timeout: 30_000, interval: 500 }).toHaveLength(2)

    await chaos.abort('covered')
    expect(await chaos.untilOver('covered')).toMatchObject({ phase: 'Aborted' })
    await testnet.until('no rule is left', 20_000, async () => (await members()).every(count => count === 0))
    await testnet.until('its runner is gone', 60_000, async () => (await chaos.runners('covered')).length === 0)
  })
})

const { program, module } = clients.cometbft
const withQuic = notOurMachines
  ? { missing: notOurMachines }
  : await goProgram(program, { ...module, version: NEWEST_COMETBFT }, console.error)
if ('missing' in withQuic) console.error(`QUIC in pods is skipped: ${withQuic.missing}`)

describe.skipIf('missing' in withQuic)('two validators that talk over QUIC, in a restricted namespace', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments

  beforeAll(async () => {
    const image = 'trellis.test/cometbft:quic'
    await loadClient(withQuic, program, image)
    space = await TestNamespace.create('quic')
    const { spec } = exampleOf('docs/guides/kubernetes/real-packets.md').documentOf('Testnet')
    const client = { files: spec.groups[0].client.files }
    const groups = given.machines!.nodes.slice(0, 2).map(({ name }, index) => {
      const pod = { nodeSelector: { 'kubernetes.io/hostname': name } }
      return { name: 'ab'[index], role: 'validator', client, pod }
    })
    testnet = await space.testnet('quic', groups, { chain: { ...spec.chain, blockInterval: '500ms' }, image })
    chaos = new Experiments(testnet)
    await testnet.untilReady(180_000)
  })
  afterAll(() => space?.remove())

  /** Every block needs both validators. */
  const height = () => testnet.nodeStatus('a-0').then(({ head }) => head.height)
  const members = () => Promise.all(['a-0', 'b-0'].map(node => countRuleMembers(space.name, podName('quic', node))))

  test('find each other again when their pods get other addresses', async () => {
    const before = await testnet.pods()
    for (const { metadata } of before) await remove(resources.pods, metadata, { gracePeriodSeconds: 1 })
    const old = before.map(({ status }) => status!.podIP)
    await testnet.until('the new pods have made blocks', 90_000, async () => {
      const moved = (await testnet.pods()).filter(({ status }) => status?.podIP && !old.includes(status.podIP))
      return moved.length === 2 && (await height().catch(() => 0)) > 2
    })
    await testnet.untilReady()
  })

  test('are delayed, held after a kill, and cut apart by agents that refuse another pod, can be replaced, and leave no fault when they die', async () => {
    const faults = [
      { name: 'slow', duration: '3s', latency: { delay: '200ms' } },
      { name: 'cut', when: { after: 'slow' }, duration: '10m', partition: { shape: 'halves' } },
      faultOn('b-0', 'kill', { when: { after: 'slow', delay: '4s' }, duration: '1s', kill: {} }),
    ]
    await chaos.apply('cut', { ...withoutWaiting, faults })
    await testnet.until('the cut is in force', 90_000, async () => {
      return (await chaos.status('cut')).faults?.find(({ name }) => name === 'cut')?.injected === 2
    })

    const [runner] = await chaos.runners('cut')
    const kubectl = [given.kubectl, '--kubeconfig', given.kubeconfig, '-n', space.name]
    const bound = ['--bound-object-kind=Pod', `--bound-object-name=${runner!.metadata.name}`]
    const token =
      await $`${kubectl} create token ${runner!.spec!.serviceAccountName} --audience ${AGENT_AUDIENCE} ${bound}`
    const inCluster = inNetworkOf(await nodePid(given.machines!, 'switch'))
    const preflight = ({ metadata: { name, uid }, status }: Pod) =>
      $`${inCluster} curl -s -H ${`authorization: Bearer ${token.valueOf()}`} ${`http://${status!.hostIP}:7075/v1/pods/${name}/${uid}/preflight`}`.text()
    expect(await preflight((await testnet.pod('a-0'))!)).toContain('"primitives"')
    expect(await preflight(runner!)).toContain('does not belong to Testnet quic')

    const hasDropped = async (node: string) =>
      /"packets": [1-9]/.test(await readRuleset(space.name, podName('quic', node)))
    await testnet.until('the kernel has dropped packets', 20_000, () => hasDropped('a-0'))
    const stalledAt = await height()
    await remove(resources.pods, (await agentPods())[0]!.metadata, { gracePeriodSeconds: 1 })
    // After this time, the leases of the old agent have ended.
    await delay(LEASE_MS + 1_000)
    await expect.poll(members, { timeout: 30_000 }).toEqual([2, 2])
    expect(await height()).toBeLessThanOrEqual(stalledAt + 1)

    const agents = await agentPods()
    const daemonSet = { namespace: agents[0]!.metadata.namespace, name: 'trellis-agent' }
    await crashAll(
      given.machines!,
      agents.map(({ metadata }) => metadata.uid!),
    )
    await remove(resource('apps/v1', 'DaemonSet', 'daemonsets'), daemonSet)
    await testnet.until('no rule is left', 2 * LEASE_MS, async () => (await members()).every(count => count === 0))
    await chaos.abort('cut')
    const { injector, windows, events } = await testnet.until('the run is recorded', 60_000, () =>
      chaos.record('cut').catch(() => undefined),
    )
    expect(injector).toBe('kernel')
    const slow = windows.find(({ fault }) => fault === 'slow')!
    expect(slow.failures).toEqual([])
    expect(slow.counters.flatMap(({ links }) => links).some(({ delayedBytes }) => delayedBytes > 0)).toBe(true)
    const { failures } = windows.find(({ fault }) => fault === 'cut')!
    expect(failures.map(({ message }) => message).join()).toContain('the kernel was without its rules')
    const starts = events.flatMap(({ node, event }) => (node === 'b-0' && event.kind === 'start' ? event : []))
    // On a busy machine the hold may run out. Without a gate it runs out without having begun.
    expect(starts.at(-1)).toMatchObject({ data: 'kept' })
    expect(starts.at(-1)).not.toMatchObject({ heldMs: 0, ranOut: true })
  })
})
