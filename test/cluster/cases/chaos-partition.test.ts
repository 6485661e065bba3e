// The experiment of the README on a testnet in pods: two halves that the kernel keeps apart, healed and judged.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { judge } from '../../../chaos/verdict/judge.ts'
import { podName } from '../../../operator/build/names.ts'
import { recordObject } from '../../../operator/chaos/names.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { installed } from '../chart.ts'
import { type Changes, create, evict, remove } from '../cluster-api.ts'
import { Experiments, example } from '../experiments.ts'
import { countRuleMembers, readRuleset, recreateUnderCut } from '../kernel-rules.ts'
import { boot, miners, type RunningTestnet, TestNamespace, testnetKind } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

describe.skipIf(notInstallable)('a partition by the kernel', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments
  let names: string[]

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('chaos-partition', 'privileged')
    const { metadata, spec } = await example('quickstart')
    const { apiVersion, kind } = testnetKind
    await create(testnetKind, {
      apiVersion,
      kind,
      metadata: { ...metadata, namespace: space.name },
      spec: { ...spec, chaos: { kernel: true } },
    })
    testnet = space.running(metadata.name)
    chaos = new Experiments(testnet)
    await testnet.untilReady(120_000)
    names = (await testnet.pods()).map(pod => pod.metadata.name)
    expect(names).toHaveLength(8)
  })
  afterAll(() => space?.remove())

  const ruleset = (pod: string) => readRuleset(space.name, pod)
  const members = (pod: string) => countRuleMembers(space.name, pod)

  /** Applies the experiment of the README, as `change` makes it. */
  const apply = async (name: string, change: Changes): Promise<void> => {
    const { spec } = await example('partition-halves')
    await chaos.apply(name, { ...spec, ...change })
  }
  const noRule = async () => expect(await Promise.all(names.map(members))).toEqual(names.map(() => 0))

  test('is in force in every pod, heals, and is reported with its verdict', async () => {
    await apply('partition-halves', { injector: 'kernel' })
    await chaos.untilInForce('partition-halves')
    // All pods begin the cut at one agreed second, soon after they have their rules.
    await testnet.until('every pod drops what comes from the other side', 15_000, async () => {
      const dropped = await Promise.all(names.map(members))
      return dropped.every(count => count >= 4)
    })

    const over = await chaos.untilOver('partition-halves')
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({
      phase: 'Passed',
      fidelity: 'kernel',
      faults: [{ name: 'halves', targets: 8, injected: 8, recovered: 8 }],
      record: recordObject('partition-halves'),
    })
    expect(over.healTime).toMatch(/^\d+\.\ds$/)
    await noRule()
  })

  test('keeps its record, and judging that again gives the same verdict', async () => {
    const record = await chaos.record('partition-halves')
    expect(record.testnet.nodes.map(({ name }) => podName('quickstart', name)).sort()).toEqual(names.sort())
    expect(judge(record)).toMatchObject({ result: 'passed', fidelity: 'kernel' })
  })

  test('continues under another runner when its own is killed, and passes', { tags: 'full' }, async () => {
    await apply('taken-over', { injector: 'kernel' })
    await chaos.untilInForce('taken-over')
    const [runner] = await chaos.runners('taken-over')
    await remove(resources.pods, runner!.metadata, { gracePeriodSeconds: 0 })
    const over = await chaos.untilOver('taken-over')
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed', fidelity: 'kernel' })
    await noRule()
  })

  test('repeats at the node of an event, also under another runner', { tags: 'full' }, async () => {
    const cut = { name: 'cut', duration: '8s', select: { pick: 'event-node' }, partition: { shape: 'isolate' } }
    const faults = [{ ...cut, when: { event: 'signed' }, repeat: { every: '12s', times: 3 } }]
    await chaos.apply('repeated', { faults })
    await chaos.untilInForce('repeated')
    const [runner] = await chaos.runners('repeated')
    await remove(resources.pods, runner!.metadata, { gracePeriodSeconds: 0 })
    const over = await chaos.untilOver('repeated')
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed', faults: [{ repetition: 3 }] })
    const { starts, windows } = await chaos.record('repeated')
    for (const [index, { sides }] of windows.entries()) expect(sides).toContainEqual([starts![index]!.cause!.node])
    await noRule()
  })

  test('makes a reorg of an exact depth, also under another runner', { tags: 'full' }, async () => {
    await chaos.apply('reorg', { faults: [{ name: 'fork', select: { names: ['miner-0'] }, reorg: { depth: 4 } }] })
    await chaos.untilInForce('reorg')
    const [runner] = await chaos.runners('reorg')
    await remove(resources.pods, runner!.metadata, { gracePeriodSeconds: 0 })
    const over = await chaos.untilOver('reorg', 400_000)
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed' })
    expect(judge(await chaos.record('reorg')).findings[0]!.value).toContain('miner-0 gave up 4 blocks')
    await noRule()
  })

  test('continues under another runner when its machine is drained', { tags: 'full' }, async () => {
    await apply('drained', { injector: 'kernel' })
    await chaos.untilInForce('drained')
    const [runner] = await chaos.runners('drained')
    await evict({ namespace: space.name, name: runner!.metadata.name })
    const over = await chaos.untilOver('drained')
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed', fidelity: 'kernel' })
    await noRule()
  })

  test('covers a pod that comes back, and is gone at once when it is aborted', { tags: 'full' }, async () => {
    await apply('covered', {
      injector: 'kernel',
      faults: [{ name: 'halves', duration: '120s', partition: { shape: 'halves' } }],
    })
    await chaos.untilInForce('covered')
    const name = podName('quickstart', 'miner-0')
    // How long that takes depends on the machine: `npm run bench -- chaos-cluster` measures it.
    const addressed = await recreateUnderCut(testnet, 'miner-0', 4)
    const others = names.filter(other => other !== name)
    const naming = async () => (await Promise.all(others.map(ruleset))).filter(text => text.includes(addressed.ip))
    // On the other side of the cut are four, and each of them names it.
    await expect.poll(naming, { timeout: 8_000, interval: 500 }).toHaveLength(4)

    await chaos.abort('covered')
    expect(await chaos.untilOver('covered')).toMatchObject({ phase: 'Aborted' })
    await testnet.until('no rule is left', 20_000, async () => {
      const left = await Promise.all(names.map(members))
      return left.every(count => count === 0)
    })
    await testnet.untilReady(180_000)
  })

  test('is not needed for kills, pauses, restarts and other images', { tags: 'full' }, async () => {
    const select = (name: string) => ({ names: [name] })
    const faults = [
      { name: 'kill', duration: '6s', select: select('miner-0'), kill: {} },
      { name: 'pause', at: '8s', duration: '6s', select: select('miner-1'), pause: {} },
      { name: 'restart', at: '16s', duration: '3s', select: select('miner-2'), restart: {} },
      {
        name: 'replace',
        at: '20s',
        duration: '10s',
        select: select('miner-3'),
        replace: { image: given.nextNodeImage },
      },
    ]
    // A busy machine may have restarted nodes before.
    const restarts = async () =>
      new Map(
        (await testnet.pods()).map(({ metadata, status }) => [
          metadata.name,
          (status?.containerStatuses ?? []).reduce((sum, { restartCount }) => sum + restartCount, 0),
        ]),
      )
    const before = await restarts()
    await apply('lifecycle', { faults, heal: { within: '60s', lostTransactions: 0 } })
    const over = await chaos.untilOver('lifecycle')
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({
      phase: 'Passed',
      faults: faults.map(({ name }) => ({ name, targets: 1, injected: 1, recovered: 1 })),
    })
    const restarted = [...(await restarts())].filter(([name, count]) => count > before.get(name)!)
    expect(restarted.map(([name]) => name).sort()).toEqual(
      ['miner-0', 'miner-2', 'miner-3'].map(name => podName('quickstart', name)),
    )
    // Its own image again.
    expect((await testnet.pod('miner-3'))?.spec?.containers[0]?.image).toBe(given.nodeImage)
  })
})

describe.skipIf(notInstallable)('a testnet with net agents', () => {
  let space: TestNamespace

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('chaos-refused')
  })
  afterAll(() => space?.remove())

  test('reports which label its namespace lacks', async () => {
    const testnet = await space.testnet('harmless', [boot, miners(1)], { chaos: { kernel: true } })
    const { message } = await testnet.untilCondition('Ready', 'False', 60_000, 'AdmissionRefused')
    expect(message).toContain('pod-security.kubernetes.io/enforce=privileged')
  })
})
