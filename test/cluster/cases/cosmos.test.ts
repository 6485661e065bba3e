// A Cosmos SDK chain in pods, from images that contain nothing but its program. Releases differ in their environment.
// @module-tag full
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { $ } from 'zx'
import { cosmos } from '../../../clients/presets/cosmos.ts'
import { goProgram } from '../../../foundation/go-tool.ts'
import { podName } from '../../../operator/build/names.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import type { Changes } from '../cluster-api.ts'
import { type Example, Experiments, example } from '../experiments.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'
import { until } from '../until.ts'

/** Leaves time for the runner's pod and the steady state. */
const HALT_HEIGHT = 70
const releases = {
  usual: [],
  halting: [`EXAMPLED_HALT_HEIGHT=${HALT_HEIGHT}`],
  drifting: ['EXAMPLED_DRIFT_HEIGHT=1'],
}
const imageOf = (release: string): string => `trellis.test/exampled:${release}`

const found = notOurMachines
  ? { missing: notOurMachines }
  : await goProgram(cosmos.program, cosmos.module, console.error)
if ('missing' in found) console.error(`Cosmos SDK chains in pods are skipped: ${found.missing}`)

describe.skipIf('missing' in found)('a Cosmos SDK chain in a cluster', { timeout: 900_000 }, () => {
  let space: TestNamespace
  let count = 0

  beforeAll(async () => {
    await installed()
    for (const [name, env] of Object.entries(releases)) await loadClient(found, cosmos.program, imageOf(name), env)
  })
  beforeEach(async () => {
    space = await TestNamespace.create(`cosmos-${count++}`, 'privileged')
  })
  afterEach(() => space?.remove())

  async function up(name: string, spec: Changes, release: keyof typeof releases = 'usual'): Promise<RunningTestnet> {
    const testnet = await space.testnet(name, [], { ...spec, image: imageOf(release), chaos: { kernel: true } })
    await testnet.untilReady(240_000)
    return testnet
  }

  /** Resolves with the status at the end. `meanwhile` runs while the faults are in force. */
  async function run(testnet: RunningTestnet, name: string, spec: Changes, meanwhile?: () => Promise<unknown>) {
    const chaos = new Experiments(testnet)
    await chaos.apply(name, spec)
    if (meanwhile) await chaos.untilInForce(name).then(meanwhile)
    return await chaos.untilOver(name, 400_000)
  }

  async function expectPass(...args: Parameters<typeof run>): Promise<void> {
    const over = await run(...args)
    expect(over.phase, JSON.stringify(over, null, 1)).toBe('Passed')
  }

  /** Runs the chain's program in the pod of validator-0, as docs/cosmos.md does. */
  async function operate(testnet: RunningTestnet, ...args: string[]): Promise<string> {
    const { parameters } = await testnet.nodeStatus('validator-0')
    const kubectl = $({ quiet: true, env: { ...process.env, KUBECONFIG: given.kubeconfig } })
    const inPod = ['exec', '-n', testnet.namespace, podName(testnet.name, 'validator-0'), '-c', 'node', '--']
    return (
      await kubectl`${given.kubectl} ${inPod} /usr/bin/exampled ${args} --home ${parameters!.nodeHome}`
    ).stdout.trim()
  }

  const untilWeights = (testnet: RunningTestnet, weights: readonly number[]) =>
    testnet.until(`validator-3 knows the weights ${weights}`, 60_000, async () => {
      const { validators } = await testnet.nodeStatus('validator-3')
      return `${validators?.members.map(({ weight }) => weight).sort((a, b) => a - b)}` === `${weights}`
    })

  const fourValidators = { chain: { protocol: 'cosmos' }, groups: [{ name: 'validator', role: 'validator', count: 4 }] }

  test('heals after halves, a wipe and a delegation, and fails with a release that computes another state', async () => {
    const testnet = await up('cosmos', fourValidators)
    await expectPass(testnet, 'halves', (await example('clients/cosmos-halves')).spec)
    await expectPass(testnet, 'wipe', (await example('cosmos/wipe')).spec)

    const validator = await operate(testnet, 'keys', 'show', 'validator-1', '--bech', 'val', '--address')
    await expectPass(testnet, 'delegation', (await example('cosmos/delegation')).spec, () =>
      operate(testnet, 'tx', 'staking', 'delegate', validator, '50000000stake', '--from', 'validator-0', '--yes'),
    )
    await untilWeights(testnet, [100, 100, 100, 150])

    const faults = [{ name: 'drift', select: { names: ['validator-3'] }, replace: { image: imageOf('drifting') } }]
    const over = await run(testnet, 'drift', { faults, heal: { within: '40s' } })
    expect(over.phase, JSON.stringify(over, null, 1)).toBe('Failed')
    expect(JSON.stringify(over)).toMatch(/2 state roots at height \d+.* on validator-3/)
  })

  test('jails a validator that is cut off, and its operator unjails it', async () => {
    const text = await readFile(join(import.meta.dirname, '../../../examples/cosmos/jail.yaml'), 'utf8')
    const [{ spec }, experiment] = [...parseAllDocuments(text)].map(each => each.toJS()) as [Example, Example]
    const testnet = await up('jail', spec)
    await expectPass(testnet, 'jail', experiment.spec)
    // The transaction fails until the minute in jail is over.
    await until('it is in the set again', { withinMs: 120_000, everyMs: 3_000 }, async () => {
      await operate(testnet, 'tx', 'slashing', 'unjail', '--from', 'validator-3', '--yes')
      return (await testnet.nodeStatus('validator-0')).validators?.members.length === 4
    })
    await untilWeights(testnet, [99, 100, 100, 100])
  })

  test('goes on with the next image after a halt height', async () => {
    const testnet = await up('upgrade', fourValidators, 'halting')
    const faults = [{ name: 'upgrade', when: { height: HALT_HEIGHT }, replace: { image: imageOf('usual') } }]
    await expectPass(testnet, 'upgrade', { faults, heal: { within: '120s' } })
  })
})
