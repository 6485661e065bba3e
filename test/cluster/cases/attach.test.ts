// Attaches to a plain StatefulSet of CometBFT, as docs/guides/kubernetes/attach.md does.
// @module-tag full
import { readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { LEASE_MS } from '../../../chaos/model/run-length.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { clients } from '../../../clients/families/presets.ts'
import { threadStates } from '../../../foundation/process/freeze.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { exampleOf } from '../../guide-examples.ts'
import { findingIn } from '../../support/findings.ts'
import { expectResult } from '../../support/overload.ts'
import { agentPods, installed, operatorPod, release, setAgents } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { type Changes, change, create, list } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { untilNothingIsLeft } from '../leftovers.ts'
import { insidePod } from '../pod-network.ts'
import { crashAll, processesIn } from '../pod-processes.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { given, notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/cometbft:attached'
const EXAMPLE = 'examples/attach/pods'
const POD_NAME = 'statefulset.kubernetes.io/pod-name'
const NODES = ['comet-0', 'comet-1', 'comet-2', 'comet-3']
const readExample = (path: string) => parse(readFileSync(`${import.meta.dirname}/../../../${path}`, 'utf8'))
const { program, module } = clients.cometbft

const found = notOurMachines ? { missing: notOurMachines } : await goProgram(program, module, console.error)
if ('missing' in found) console.error(`attaching to pods is skipped: ${found.missing}`)

describe.skipIf('missing' in found)('pods that somebody else has made', () => {
  let space: TestNamespace
  let shell: Shell
  let chaos: Experiments
  let testnet: RunningTestnet
  const trellis = async (line: string) => (await shell.type(`kubectl trellis ${line}`)).stdout
  const theirPods = () => list(resources.pods, space.name, 'app=comet')

  beforeAll(async () => {
    if ('missing' in found) return
    await Promise.all([installed(), loadClient(found, program, IMAGE)])
    space = await TestNamespace.create('attach')
    shell = await shellIn(space.name)
    testnet = space.running('attached')
    chaos = new Experiments(testnet)
    for (const name of NODES) {
      const spec = { selector: { [POD_NAME]: name }, ports: [{ port: 26_656 }] }
      await create(resources.services, { metadata: { name, namespace: space.name }, spec })
    }
    // As in many charts, the peers dial one ClusterIP for each pod, and the pods have a liveness probe.
    // A frozen process passes this kind of probe, so a pause may last until a test ends it.
    const probe = 'tcpSocket: { port: 26657 }, periodSeconds: 1, terminationGracePeriodSeconds: 1'
    const probes = `\\1startupProbe: { ${probe}, failureThreshold: 120 }\\n\\1livenessProbe: { ${probe}, failureThreshold: 5 }`
    const edits = `s/.comet:26656/:26656/; s#^\\( *\\)image: .image$#&\\n${probes}#`
    await shell.type(
      `sed '${edits}' ${EXAMPLE}/network.sh | PATH=${dirname(found.program)}:$PATH COMET_IMAGE=${IMAGE} sh`,
    )
    await shell.type(`kubectl label namespace ${space.name} trellis.dev/attach=allowed`)
    await testnet.until('the first pod exists', 60_000, async () => (await theirPods()).length > 0)
    // The example of pods sends no transactions, so it gets the load and the client of the one with URLs.
    const file = exampleOf('docs/guides/kubernetes/attach.md').yaml()
    const { spec } = readExample('examples/attach/cometbft.yaml')
    expect(file).toEqual(readExample(`${EXAMPLE}/testnet.yaml`))
    file.spec.load = spec.load
    // Some tests kill a single pod. The index is not judged, because CometBFT may lose that of its last block when it
    // stops (findings/cometbft-loses-an-index-at-a-clean-stop.sh).
    file.spec.chain.promises = { ...spec.chain.promises, indexDepth: 0 }
    file.spec.groups[0].client = spec.groups[0].client
    await shell.type(`cat > testnet.yaml <<'EOF'\n${JSON.stringify(file)}\nEOF`)
    await trellis('up testnet.yaml')
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
    await setAgents(false)
  })

  test('are shown by their own names, with their identities, logs and metrics', async () => {
    const identity = { peerId: expect.stringMatching(/^[0-9a-f]{40}$/), validator: expect.any(String), weight: 1 }
    expect.soft((await testnet.status()).members).toMatchObject(NODES.map(name => ({ name, identity })))
    expect.soft((await shell.type('kubectl get tn')).stdout).toContain('4/4')
    expect.soft(await trellis('logs attached comet-2')).toContain('module=')
    expect.soft(await trellis('env attached')).toContain(`http://${(await theirPods())[3]!.status!.podIP}:26657`)
    const metrics = `/api/v1/namespaces/${space.name}/pods/attached-validators-1:17402/proxy/metrics`
    const { stdout } = await shell.type(`kubectl get --raw ${metrics}`)
    expect.soft(stdout).toMatch(/^trellis_node_info\{.*node="comet-1".*\} 1/m)
    expect.soft(stdout).not.toMatch(/^trellis_node_block_interval_seconds/m)
    const operator = `/api/v1/namespaces/${release.namespace}/pods/${(await operatorPod()).metadata.name}:8081`
    await expect
      .poll(async () => (await shell.type(`kubectl get --raw ${operator}/proxy/metrics`)).stdout, { timeout: 30_000 })
      .toMatch(/^trellis_testnet_node_branch\{.*node="comet-1".*\} [1-9]/m)
    expect(stdout).toMatch(/^trellis_node_head_height\{.*node="comet-1".*\} [1-9]/m)
  })

  test('get a file from `init --pods` that selects them', async () => {
    const written = await trellis('init found --pods app=comet')
    expect(written, written).toMatch(
      /role: validator # found.*\n +count: 4\n +pods: \{ labels: \{ app: comet \}, port: 26657 \}/,
    )
    expect(await trellis('plan found/testnet.yaml')).toContain('comet-3')
  })

  const uidOf = async (index: number) => (await theirPods())[index]!.metadata.uid!
  const pidOf = async (index: number) => (await processesIn(given.machines!, await uidOf(index))).at(-1)!.pid
  const isFrozen = async (index: number) => threadStates(await pidOf(index)).includes('T')
  const cut = { name: 'cut', duration: '8s', partition: { shape: 'halves' } }
  const slow = { name: 'slow', duration: '8s', latency: { delay: '200ms' } }
  const frozen = faultOn('comet-0', 'frozen', { duration: '10m', pause: {} })

  const inPod = async (index: number, line: string) =>
    $`${(await insidePod(given.machines!, await uidOf(index)))!} sh -c ${line}`.text()

  async function readTraces(): Promise<string> {
    const read = 'nft list ruleset; tc qdisc | grep -v noqueue; ip -o link | grep trellis; true'
    return (await Promise.all(NODES.keys().map(index => inPod(index, read)))).join('')
  }
  const expectNoTraces = () => expect.poll(readTraces, { timeout: 60_000, interval: 1_000 }).toBe('')

  test('get no fault without an agent, and none that needs a supervisor', async () => {
    await chaos.apply('refused', {
      ...withoutWaiting,
      faults: [cut, frozen, faultOn('comet-1', 'full', { disk: { full: true } })],
    })
    expect((await chaos.untilOver('refused')).message).toMatch(
      /^fault cut: .*--agents.*fault frozen: .*--agents.*fault full: .*did not start/s,
    )
  })

  test('pass delays, a partition, a pause, a kill and a restart, and keep no trace of them', async () => {
    await setAgents(true)
    const after = (name: string) => ({ when: { after: name, delay: '3s' } })
    const faults = [
      slow,
      { ...cut, ...after('slow') },
      faultOn('comet-0', 'pause', { ...after('cut'), pause: {} }),
      { name: 'kill', ...after('pause'), duration: '4s', kill: {} },
      { name: 'restart', when: { after: 'kill', delay: '10s' }, duration: '1s', restart: {} },
    ]
    const command = [
      '/usr/local/bin/node',
      '-e',
      'assert(process.env.TRELLIS_CHAIN_ID); fetch(process.env.TRELLIS_RPC_URL)',
    ]
    const checks = [
      { name: 'healthy', node: 'comet-3', request: { rpc: 'health' } },
      { name: 'reached', image: given.nodeImage, command },
    ]
    const record = await chaos.untilRecorded('sound', { faults, checks, heal: { within: '90s' } })
    const verdict = judge(record)
    expectResult(verdict, 'passed')
    expect(findingIn(verdict, 'transactions').figures.included).toBeGreaterThan(0)
    expect(findingIn(verdict, 'durability').checked?.count).toBeGreaterThan(0)
    // Each link is delayed at both ends, also at the one that knows only a ClusterIP.
    expect(record.windows[0]!.counters.map(({ links }) => links.length)).toEqual([3, 3, 3, 3])
    expect(record.exits!.map(({ sent }) => sent!.join())).toEqual(
      ['SIGKILL', 'SIGTERM'].flatMap(signal => NODES.map(() => signal)),
    )
    expect(record.images).toContainEqual({ image: IMAGE, digest: expect.stringContaining('sha256:'), users: NODES })
    await expectNoTraces()
  })

  test('pass no delay that misses the packets to a shared Service', async () => {
    const select = (selectorOf: (name: string) => Changes) =>
      Promise.all(
        NODES.map(name =>
          change(resources.services, { name, namespace: space.name }, { spec: { selector: selectorOf(name) } }),
        ),
      )
    await select(() => ({ app: 'comet', [POD_NAME]: null }))
    const { windows } = await chaos.untilRecorded('shared', {
      ...withoutWaiting,
      faults: [{ ...slow, duration: '3s' }],
    })
    await select(name => ({ [POD_NAME]: name }))
    expect(windows[0]!.failures[0]?.message).toContain('which leads to several pods')
    expect((await chaos.status('shared')).phase).toBe('Inconclusive')
  })

  test('run on when the runner and the agents are killed, and the experiment is deleted', async () => {
    await chaos.apply('lost', { ...withoutWaiting, faults: [frozen, { ...slow, duration: '10m' }] })
    await chaos.untilInForce('lost')
    const pid = await pidOf(0)
    expect(await isFrozen(0)).toBe(true)
    await crashAll(
      given.machines!,
      [...(await chaos.runners('lost')), ...(await agentPods())].map(it => it.metadata.uid!),
    )
    // The kernel continues it, so it waits neither for the lease nor for the next agent.
    await expect.poll(() => threadStates(pid), { timeout: LEASE_MS / 4 }).not.toContain('T')
    await shell.type('kubectl delete chaosexperiment lost --wait=false')
    expect(await pidOf(0)).toBe(pid)
    await expectNoTraces()
  })

  describe('in a cut, during which a pod is replaced, a probe fails and the namespace opts out', () => {
    let record: RunRecord
    let killedPid: number

    beforeAll(async () => {
      const before = await uidOf(3)
      async function newContainer() {
        const pod = (await theirPods())[3]
        return pod?.metadata.uid === before ? undefined : pod?.status?.containerStatuses?.[0]
      }
      killedPid = await pidOf(1)
      const faults = [
        { ...cut, duration: '10m' },
        faultOn('comet-1', 'kill', { duration: '10m', kill: {} }),
        faultOn('comet-3', 'deleted', { at: '1s', kill: { how: 'pod' } }),
      ]
      await chaos.apply('disturbed', { ...withoutWaiting, faults })
      await testnet.until('the new pod has started', 180_000, async () => (await newContainer())?.started)
      // The kubelet restarts the container of a new pod without a back-off.
      await inPod(3, "nft 'table ip probe { chain in { type filter hook input priority 0; tcp dport 26657 drop; }; }'")
      await testnet.until('the probe has failed', 60_000, async () => (await newContainer())?.lastState?.terminated)
      await inPod(3, 'nft delete table ip probe')
      expect(await isFrozen(1)).toBe(true)
      await shell.type(`kubectl label namespace ${space.name} trellis.dev/attach-`)
      await chaos.abort('disturbed')
      await chaos.untilOver('disturbed')
      record = await testnet.until('the run is recorded', 60_000, () =>
        chaos.record('disturbed').catch(() => undefined),
      )
    })
    afterAll(async () => {
      await shell.type(`kubectl label namespace ${space.name} trellis.dev/attach=allowed`)
      await testnet.untilReady(180_000)
    })
    const windowOf = (name: string) => record.windows.find(({ fault }) => fault === name)

    test('are not blamed for the probe or the lost emptyDir', () => {
      expect(judge(record).result).toBe('inconclusive')
      expect(JSON.stringify(record.interruptions)).toContain('failed liveness probe')
      expect(record.interruptions).toContainEqual(
        expect.objectContaining({ node: 'comet-3', takes: 'pod', data: 'lost' }),
      )
      expect(record.exits?.filter(({ askedBy }) => !askedBy)).toEqual([])
    })

    test('are cut in the new pod', () => {
      expect(windowOf('cut')?.counters.find(({ node }) => node === 'comet-3')?.links.length).toBeGreaterThan(0)
    })

    test('are released, but no longer killed', async () => {
      expect(await pidOf(1)).toBe(killedPid)
      expect(await isFrozen(1)).toBe(false)
      expect(windowOf('kill')?.failures[0]?.message).toContain('does not have the label')
    })
  })

  test('fail when a node cannot start after a kill', async () => {
    // With this setting, a validator refuses to start if it has signed one of the last blocks.
    const file = await open(`/proc/${await pidOf(3)}/root/data/config/config.toml`, 'r+')
    const config = await file.readFile('utf8')
    await file.write(config.replace('double_sign_check_height = 0', 'double_sign_check_height=999'), 0)
    onTestFinished(async () => {
      await file.write(config, 0)
      await file.close()
    })
    const faults = [faultOn('comet-3', 'kill', { kill: {} })]
    const verdict = judge(await chaos.untilRecorded('planted', { faults, heal: { within: '10s' } }))
    expectResult(verdict, 'failed')
    expect(JSON.stringify(verdict.findings.find(({ id }) => id === 'crash'))).toMatch(/comet-3 .*exit code/)
  })

  test('keep no fault and no rule when the agents are removed, and `uninstall` names the experiment', async () => {
    await testnet.untilReady(180_000)
    const faults = [frozen, { ...cut, duration: '10m' }, { ...slow, duration: '10m' }]
    await chaos.apply('left', { ...withoutWaiting, faults })
    await chaos.untilInForce('left')
    expect(await isFrozen(0)).toBe(true)
    expect(await readTraces()).toContain('table inet trellis')
    // This is what `helm uninstall` does to them, while the runner goes on renewing its faults.
    await shell.type('kubectl -n trellis-agents delete daemonset trellis-agent --cascade=foreground')
    expect(await readTraces()).toBe('')
    expect(await isFrozen(0)).toBe(false)
    expect(await trellis('uninstall')).toContain(`aborted the running experiment ${space.name}/left`)
    expect((await chaos.status('left')).phase).toBe('Aborted')
  })

  test('are only detached by `down`', async () => {
    const metadata = async () =>
      (await theirPods()).map(({ metadata: { uid, labels, annotations, deletionTimestamp } }) => ({
        uid,
        labels,
        annotations,
        deletionTimestamp,
      }))
    const before = await metadata()
    expect(await trellis('down attached')).toContain('is detached')
    await untilNothingIsLeft(space.name, 'attached')
    expect(await metadata()).toEqual(before)
    expect(JSON.stringify(before)).not.toContain('trellis')
  })
})
