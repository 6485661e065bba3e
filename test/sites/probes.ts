// How each ability is tried. The type demands a probe for every ability, and no probe knows at which site it runs.

import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { Ability } from '../../api/abilities.ts'
import type { Site } from '../../api/sites.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { timelineOf } from '../../chaos/history/nodes/timeline.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { groupThreads } from '../../chaos/report/evidence/thread-groups.ts'
import { NodeClient } from '../../chaos/target/node-client.ts'
import { remoteExec } from '../../chaos/target/remote-exec.ts'
import { effectsOf } from '../../chaos/verdict/effects.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { ranPrograms } from '../../local/state/ran-programs.ts'
import { readRecord } from '../../local/state/record.ts'
import { localNodes } from '../../local/target-nodes.ts'
import { attach } from '../../sdk/library/index.ts'
import { withoutWaiting } from '../clients/experiment.ts'
import { recordOf, type SiteUnderTest, TESTNET_FILE, testnetText, trellis, up } from './site.ts'

/**
 * Repeats the check until it passes. `expect.poll` cannot be used, because it needs the one current test, and the tests
 * of two sites may run at the same time.
 */
const eventually = (check: () => Promise<void>, timeout = 30_000): Promise<void> => vi.waitFor(check, { timeout })

/** The run with the faults of all probes. `name` and `node` are those of this probe's fault. */
interface ProbedRun {
  readonly site: SiteUnderTest
  readonly record: RunRecord
  readonly name: string
  readonly node: string
}

export interface Probe {
  /** Returns the fields of its fault on this node. */
  readonly fault?: (site: SiteUnderTest, node: string) => { readonly when?: object; readonly [field: string]: unknown }
  /** The fields of a second fault on the same node. Its name ends with `-next`. */
  readonly next?: ReturnType<NonNullable<Probe['fault']>>
  /** Checks the record, or tries the ability on the testnet, which still runs. */
  readonly check?: (run: ProbedRun) => unknown
  /** Tries the ability on a testnet of its own. */
  readonly alone?: (site: SiteUnderTest) => Promise<void>
  /** The files in test/ that already try it at some sites, where a second try would cost another testnet. */
  readonly triedIn?: Partial<Record<Site, string>>
}

function expectEffect({ record, name }: Pick<ProbedRun, 'record' | 'name'>): void {
  const effect = effectsOf(historyOf(record)).find(({ window }) => window.record.fault === name)
  expect(effect?.holds, effect?.text ?? judge(record).reason).toBe(true)
}

/** Returns the probe of a fault whose own counters show its effect. */
const counted = (fields: object): Probe => ({ fault: () => ({ ...fields }), check: expectEffect })

const cut = ({ cutLasts = '2s' }: SiteUnderTest) => ({ duration: cutLasts, partition: { shape: 'isolate' } })
const outputOf = ({ record, name }: ProbedRun) => record.commands?.find(command => command.name === name)?.output
const logOf = ({ site, node }: ProbedRun) => trellis(site, 'logs', 'net', node, '--since', '1h')
const victimOf = ({ windows }: RunRecord, name: string) => windows.find(({ fault }) => fault === name)?.targets[0]

const otherBuildAt = ({ site: { otherBuild }, node }: ProbedRun) =>
  expect.objectContaining({ image: otherBuild?.image ?? otherBuild?.command, users: expect.arrayContaining([node]) })

/** Returns the probe of other arguments, which name a peer whose id repeats this byte. CometBFT logs such ids at each start. */
function withArguments(byte: string, buildOf?: (site: SiteUnderTest) => SiteUnderTest['otherBuild']): Probe {
  const peerId = byte.repeat(20)
  return {
    fault: site => {
      const args = [...(site.ownArguments ?? []), `--p2p.unconditional_peer_ids=${peerId}`]
      // The fault must outlast the start of the client. In a container with coverage, a busy machine has needed more than 15 s for that.
      return { duration: '40s', replace: { ...buildOf?.(site), args } }
    },
    check: async run => {
      const starts = async () => (await logOf(run)).match(/Adding unconditional peer ids.*/g) ?? []
      expect(await starts()).toContainEqual(expect.stringContaining(peerId))
      if (buildOf) expect(run.record.images).toContainEqual(otherBuildAt(run))
      // It has its own arguments again.
      await eventually(async () => expect((await starts()).at(-1)).not.toContain(peerId))
    },
  }
}

function expectOtherBuild(run: ProbedRun): void {
  expect(run.record.images).toContainEqual(otherBuildAt({ ...run, node: victimOf(run.record, 'replace') ?? '' }))
}

/** Returns the node as a run on this machine has it; undefined in a cluster. */
function localNode({ site, node }: ProbedRun) {
  const folder = join(site.cli.home, 'net')
  const record = readRecord(folder)
  if (!record) return undefined
  const nodes = localNodes({ folder, record, readLatest: () => record, stopsWithinMs: 0 })
  return nodes.find(({ name }) => name === node) ?? expect.unreachable()
}

const endpointOf = async (run: ProbedRun) =>
  localNode(run)?.endpoint ?? (await run.site.endpointOf?.(run.node)) ?? expect.unreachable()

async function rowsOf(site: SiteUnderTest): Promise<{ name: string; height: number; restarts: number }[]> {
  return JSON.parse(await trellis(site, 'nodes', 'net', '-o', 'json'))
}

/** Expects that the chain does not begin again in between. */
async function expectSameChain(site: SiteUnderTest, between: () => Promise<unknown>): Promise<void> {
  const height = async () => Math.max(...(await rowsOf(site)).map(row => row.height ?? 0))
  const before = await height()
  expect(before).toBeGreaterThan(10)
  await between()
  expect(await height()).toBeGreaterThanOrEqual(before)
}

const savedIn = {
  process: 'clients/saved.test.ts',
  image: 'containers/image-testnet.test.ts',
  compose: 'containers/compose.test.ts',
}

/** The faults and the checks come in this order. */
export const probes: Readonly<Record<Ability, Probe>> = {
  split: { fault: site => ({ ...cut(site), select: {}, partition: { shape: 'halves' } }), check: expectEffect },
  isolate: { fault: cut, check: expectEffect },
  linkRules: counted({ latency: { delay: '50ms' } }),
  packets: counted({ corruption: { percent: '50%' } }),
  pause: counted({ pause: {} }),
  kill: counted({ kill: {} }),
  restart: counted({ restart: {} }),
  oneProcess: { fault: (_, node) => ({ select: { names: [`${node}/main`] }, pause: {} }), check: expectEffect },
  maintenance: {
    fault: () => ({ restart: { run: [['cometbft', 'version']] } }),
    check: run => expect(outputOf(run)).toMatch(/^\d+\.\d+\.\d+/m),
  },
  wipe: counted({ kill: { wipe: true } }),
  damage: { fault: ({ spareFile: file }) => ({ disk: { damage: { file, how: 'flip' } } }), check: expectEffect },
  powerLoss: counted({ powerLoss: {} }),
  disk: counted({ duration: '3s', disk: { delay: '5ms' } }),
  clock: counted({ duration: '3s', clock: { ahead: '20s' } }),
  timeJump: {
    fault: () => ({ duration: undefined, select: undefined, timeJump: { by: '21d' } }),
    check: expectEffect,
  },
  cpu: counted({ duration: '3s', cpu: { limit: '10m' } }),
  failpoint: {
    fault: () => ({ when: { event: 'disk', call: 'sync' }, kill: {} }),
    next: { when: { event: 'function', name: 'BlockStore.SaveBlock' }, select: { pick: 'event-node' }, hold: {} },
    check: ({ record, name }) => {
      expect(record.starts?.find(({ fault }) => fault === name)?.cause?.heldAt).toContain('before sync of')
      // Wherever the tracer can hold a client, it also sees its code.
      const functions = record.coverage?.programs.flatMap(({ files }) => files.flatMap(file => file.functions))
      const saveBlock = { name: expect.stringMatching(/BlockStore\.SaveBlock$/), ranAfterMs: 0 }
      expect(functions, record.coverage?.unseen.join()).toContainEqual(expect.objectContaining(saveBlock))
      expectEffect({ record, name: `${name}-next` })
    },
  },
  commands: {
    fault: ({ step }) => {
      const script = "fetch(process.env.TRELLIS_RPC_URL + '/status').then(({ status }) => console.log(String(status)))"
      return {
        duration: undefined,
        run: { image: step?.image, command: [step?.program ?? process.execPath, '-e', script] },
      }
    },
    check: run => expect(outputOf(run)).toBe('200'),
  },
  replace: {
    fault: ({ otherBuild }) => ({ replace: otherBuild }),
    check: expectOtherBuild,
  },
  replaceProgram: { check: expectOtherBuild },
  // The arguments must outlast the container.
  replaceImage: withArguments('cd', ({ otherBuild }) => otherBuild),
  replaceArgs: withArguments('ab'),
  keepBuild: {
    fault: ({ otherBuild }) => ({ duration: undefined, replace: { ...otherBuild, keep: true } }),
    check: run => {
      const { nodes = [] } = readRecord(join(run.site.cli.home, 'net')) ?? {}
      expect(ranPrograms(nodes, Date.now())).toContainEqual(otherBuildAt(run))
    },
  },

  supervisor: {
    check: ({ record }) => expect(record.windows.flatMap(({ machines = [] }) => machines)).not.toEqual([]),
  },
  exits: {
    check: ({ record }) => {
      const killed = { node: victimOf(record, 'kill'), askedBy: 'experiment', sent: ['SIGKILL'] }
      expect(record.exits).toContainEqual(expect.objectContaining(killed))
    },
    // The only end that a simulated run does not ask for is a crash, which ends the simulation.
    triedIn: { simulator: 'process/simulated-crash.test.ts' },
  },
  starts: {
    check: ({ record }) => {
      const { processes } = timelineOf(historyOf(record), victimOf(record, 'kill') ?? '')
      expect(processes[1]?.answers[0]?.status.startedWith?.head).toBeDefined()
    },
  },
  usage: {
    check: ({ record, node }) =>
      expect(record.usage.find(usage => usage.node === node)?.memoryBytes).toBeGreaterThan(0),
  },
  members: {
    check: ({ record }) => expect(record.testnet.nodes.map(({ weight }) => weight > 0)).toEqual([true, false, false]),
  },
  logs: {
    check: async run => {
      const whole = await logOf(run)
      expect(whole).toContain('height')
      const local = localNode(run)
      if (local) expect(await local.log?.()).toContainEqual(expect.stringContaining('height'))
    },
    triedIn: { simulator: 'process/explore-witness.test.ts' },
  },

  exec: {
    check: async run => {
      const exec = localNode(run)?.exec ?? remoteExec(await endpointOf(run))
      const ended = await exec(run.site.versionCommand ?? ['{node}', '--version'])
      expect(ended).toMatchObject({ exit: { code: 0 }, stdout: expect.stringMatching(/^v?\d+\.\d+/) })
    },
  },
  // A step would keep the address of the pod, so this has a run of its own.
  deletePod: {
    check: async ({ site, node }) => {
      const faults = [{ name: 'delete', duration: '2s', select: { names: [node] }, kill: { how: 'pod' } }]
      const { interruptions } = await recordOf(site, { faults }, '--replace')
      const replaced = { node, takes: 'pod', isRequested: true, to: expect.any(Number) }
      expect(interruptions).toContainEqual(expect.objectContaining(replaced))
    },
  },
  workloadFunction: {
    check: async ({ node }) => {
      await using net = await attach('net')
      const spec = { ...withoutWaiting, faults: [{ name: 'idle', run: { command: ['true'] } }] }
      // A workload that ends also ends its run, which saves the wait.
      const { record } = await net.experiment(
        { spec },
        { workload: async ({ report }) => report({ kind: 'send', node, outcome: 'failed' }) },
      )
      expect(record.ownWorkload?.operations).toBe(1)
    },
    triedIn: { process: 'library/own-workload.test.ts' },
  },
  manualRestart: {
    check: async ({ site, node }) => {
      const restarts = async () => (await rowsOf(site)).find(({ name }) => name === node)?.restarts ?? 0
      const before = await restarts()
      await trellis(site, 'restart', 'net', node)
      expect(await restarts()).toBe(before + 1)
    },
    triedIn: { pod: 'operator/command.api.test.ts' },
  },
  manualWipe: {
    check: async run => {
      // CometBFT logs the height of its store at each start.
      const emptyStarts = async () => (await logOf(run)).match(/storeHeight=0 /g)?.length ?? 0
      const before = await emptyStarts()
      await trellis(run.site, 'restart', 'net', run.node, '--wipe')
      await eventually(async () => expect(await emptyStarts()).toBe(before + 1))
    },
    triedIn: { builtIn: 'process/disks.test.ts', process: 'clients/any-program.test.ts' },
  },
  // CometBFT exits for its stacks, so this comes after all that need the node.
  threads: {
    check: async run => {
      const client = new NodeClient(await endpointOf(run))
      const dump = () => client.threads({ mayEnd: true }, { signal: AbortSignal.timeout(60_000), timeoutMs: 60_000 })
      const frames = async () => groupThreads([{ node: run.node, text: await dump() }]).groups.flatMap(it => it.frames)
      // It may still be starting after the probe before.
      const ofCometbft = expect.stringMatching(/^github\.com\/cometbft\/cometbft\//)
      await eventually(async () => expect(await frames()).toContainEqual(ofCometbft), 60_000)
    },
  },
  keepData: {
    check: ({ site }) => expectSameChain(site, () => trellis(site, 'down', 'net', '--keep-data').then(() => up(site))),
    triedIn: { ...savedIn, builtIn: 'process/disks.test.ts' },
  },
  save: {
    check: ({ site }) =>
      expectSameChain(site, async () => {
        await trellis(site, 'save', 'net', 'saved.tgz')
        await trellis(site, 'down', 'net')
        await up(site, '--from', 'saved.tgz')
      }),
    triedIn: savedIn,
  },

  userspace: {
    alone: async site => {
      const file = site.cli.file('relays.yaml', testnetText({ ...site.spec, chaos: { kernel: false } }, 'relays'))
      const faults = [{ name: 'cut', select: { names: [site.victims[0]] }, ...cut(site) }]
      const record = await recordOf(site, { testnet: 'relays', injector: 'userspace', faults }, '--on', file)
      expectEffect({ record, name: 'cut' })
    },
    triedIn: { builtIn: 'process/chaos.test.ts', pod: 'cluster/cases/faults.test.ts' },
  },
  testnetLink: {
    alone: async site => {
      const script = "setInterval(() => fetch(process.env.TRELLIS_BASE_RPC_URL + '/status').catch(String), 200)"
      const [validator] = site.spec.groups as { image?: string }[]
      const base = { ...site.spec, groups: [validator] }
      const reader = {
        name: 'reader',
        image: validator?.image,
        uses: ['validator-0', 'base/validator-0'],
        command: ['{node}', '-e', script],
      }
      const file = site.cli.file(
        'two.yaml',
        `${testnetText({ ...base, services: [reader] }, 'top')}\n---\n${testnetText(base, 'base')}`,
      )
      const faults = [{ name: 'cut', duration: '2s', link: { to: 'base' } }]
      expectEffect({ record: await recordOf(site, { testnet: 'top', faults }, '--on', file), name: 'cut' })
    },
    triedIn: {
      process: 'clients/several-testnets.test.ts',
      compose: 'containers/compose.test.ts',
      pod: 'cluster/cases/several-testnets.test.ts',
    },
  },
  testnetPackets: { triedIn: { compose: 'containers/compose.test.ts' } },
  search: {
    alone: async site => {
      const options = ['--runs', '1', '--jobs', '1', '--as-written', '--faults', 'latency', '--seed', 'one']
      const { child, ended, output } = site.cli.start(['explore', TESTNET_FILE, ...options])
      // A whole trial takes minutes, and its first fault shows that it has got its chain.
      const progress = / [1-9]\d* faults?,/
      child.stderr?.on('data', () => !child.killed && progress.test(output().stderr) && child.kill('SIGINT'))
      const { stdout, stderr } = await ended
      expect(stderr, stdout).toMatch(progress)
    },
    triedIn: {
      process: 'clients/explore.test.ts',
      pod: 'cluster/cases/results.test.ts',
      simulator: 'process/explore.test.ts',
    },
  },
  determinism: { triedIn: { simulator: 'process/simulated-seeds.test.ts' } },
  schedule: { triedIn: { pod: 'operator/chaos-command.api.test.ts', attachedPod: 'operator/attach.api.test.ts' } },
}
