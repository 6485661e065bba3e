// What must not depend on Kubernetes: the end of a kill, the genesis, and who is blamed for the end of a container. The tests read the record.
// @module-tag full

import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { $ } from 'zx'
import { isCrash } from '../../../api/observing/node-exit.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { podName } from '../../../operator/build/names.ts'
import { DATA_DIR } from '../../../operator/build/node-configs.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { findingIn, linesOfFinding } from '../../support/findings.ts'
import { installed } from '../chart.ts'
import { Experiments } from '../experiments.ts'
import { boot, miners, TestNamespace } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

const NODE = '/usr/local/bin/node'
/** Its blocks follow from the clock and from the file of the setup, so nodes agree exactly if they have the same file. */
const watch = `const genesis = fs.readFileSync('made', 'utf8')
  const hash = height => genesis + '-' + height
  readline.createInterface(process.stdin).on('line', from => {
    const height = Math.floor((Date.now() - genesis) / 500) + 1
    const heights = Array.from({ length: 100 }, (_, index) => Math.max(1, from) + index).filter(each => each <= height)
    const blocks = heights.map(each => ({ height: each, hash: hash(each), parent: hash(each - 1) }))
    console.log(JSON.stringify({ height, hash: hash(height), blocks }))
  })`
/** It only stays connected to its peers. */
const client = `const [host, port, peers = ''] = process.argv.slice(1)
  net.createServer(socket => socket.on('error', Boolean).resume()).listen(port, host)
  const dial = peer => net.connect(...peer.split(':').reverse()).on('error', Boolean).on('close', () => setTimeout(dial, 200, peer)).resume()
  peers.split(',').filter(Boolean).forEach(peer => dial(peer))`
const exec = {
  setup: [[NODE, '--eval', "fs.writeFileSync('made', String(Date.now()))"]],
  command: [NODE, '--eval', client, '{host}', '{port.p2p}', '{peers}'],
  watch: [NODE, '--eval', watch],
}

const after = (turn: number) => ({ after: `kill-${turn}`, delay: '1s' })

const reasonsIn = ({ interruptions = [] }: RunRecord) =>
  interruptions.map(({ node, isRequested = false, reasons }) => [node, isRequested, reasons[0]!.reason])

describe.skipIf(notInstallable).concurrent('in pods', () => {
  let space: TestNamespace
  const kubectl = () => [given.kubectl, '--kubeconfig', given.kubeconfig, '-n', space.name]

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('verdict')
  })
  afterAll(() => space?.remove())

  test('a kill ends on time again and again, and a leak and an image that ends immediately are crashes', async ({
    expect,
  }) => {
    const testnet = await space.testnet('own', [{ ...boot, resources: { limits: { memory: '400Mi' } } }, miners(2)])
    await testnet.untilReady(240_000)
    const kills = [0, 1, 2, 3].map(turn =>
      faultOn('miner-0', `kill-${turn}`, { ...(turn > 0 && { when: after(turn - 1) }), duration: '1s', kill: {} }),
    )
    // That program does not take the configuration of a node.
    const swap = faultOn('miner-1', 'swap', { when: after(2), duration: '3s', replace: { image: given.operatorImage } })
    const chaos = new Experiments(testnet)
    await chaos.apply('again', { ...withoutWaiting, faults: [...kills, swap] })
    await testnet.until('the faults begin', 150_000, async () => (await chaos.status('again')).phase === 'Injecting')
    const leak = 'Buffer.alloc(6e8, 1)'
    await $({ nothrow: true, quiet: true })`${kubectl()} exec ${podName('own', 'boot-0')} -c node -- ${NODE} -e ${leak}`
    await chaos.untilOver('again')
    const record = await chaos.record('again')

    const verdict = judge(record)
    const crashes = linesOfFinding(findingIn(verdict, 'crash'))
    expect.soft(verdict.result).toBe('failed')
    expect.soft(crashes).toMatch(/boot-0 .*ran out of memory under its limit of 400Mi/)
    expect.soft(crashes).toMatch(/miner-1 crashed .* after swap started the other build: .*exit code 3: cannot run/)
    expect.soft(findingIn(verdict, 'effect').passed, linesOfFinding(findingIn(verdict, 'effect'))).toBe(true)
    const ends = record.exits!.filter(({ node }) => node === 'miner-0')
    expect.soft(ends).toMatchObject(Array(4).fill({ askedBy: 'experiment', signal: 'SIGKILL' }))
    expect.soft((await testnet.pod('miner-0'))!.status!.containerStatuses![0]!.restartCount).toBe(0)
    const taken = record.interruptions?.filter(({ node, takes }) => node !== 'boot-0' || takes)
    expect.soft(new Set(taken?.map(({ node }) => node))).toEqual(new Set(['miner-1']))
    await testnet.until('miner-1 has its own image again', 120_000, async () => {
      return (await testnet.pod('miner-1'))?.spec?.containers[0]?.image === given.nodeImage
    })
  })

  test('the genesis outlives its pod, and an eviction is not charged to the chain', async ({ expect }) => {
    const spec = {
      image: given.nodeImage,
      chain: { protocol: 'exec', blockInterval: '500ms', promises: { finality: 'none' } },
    }
    const testnet = await space.testnet('made', [miners(2, { client: { exec } })], spec)
    await testnet.untilReady(240_000)
    const print = `fs.readFileSync('${DATA_DIR}/made', 'utf8')`
    const genesisOf = (node: string) =>
      $`${kubectl()} exec ${podName('made', node)} -c node -- ${NODE} -p ${print}`.text()
    const genesis = await genesisOf('miner-0')

    const chaos = new Experiments(testnet)
    await chaos.apply('second', {
      ...withoutWaiting,
      faults: [
        faultOn('miner-1', 'frozen', { duration: '20s', pause: {} }),
        faultOn('miner-0', 'replaced', { duration: '1s', kill: { how: 'pod' } }),
      ],
    })
    await chaos.untilInForce('second')
    const name = podName('made', 'miner-1')
    await testnet.until('the paused pod is not ready', 60_000, async () =>
      (await testnet.pod('miner-1'))!.status!.containerStatuses!.every(({ ready }) => !ready),
    )
    const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } })
    await $({
      input,
      quiet: true,
    })`${kubectl()} create --raw /api/v1/namespaces/${space.name}/pods/${name}/eviction -f -`
    await chaos.untilOver('second')

    const record = await chaos.record('second')
    expect.soft(reasonsIn(record)).toEqual([
      ['miner-0', true, 'Deleted'],
      ['miner-1', false, 'EvictionByEvictionAPI'],
    ])
    expect.soft(record.exits!.filter(isCrash)).toEqual([])
    expect.soft(judge(record)).toMatchObject({ result: 'inconclusive', cause: { kind: 'interrupted' } })
    expect.soft(judge(record).reason).toMatch(/miner-1 \(Eviction.* took its data.*`storage`/)
    await using runs = await mkdtempDisposable(join(tmpdir(), 'trellis-verdict-'))
    const env = { ...process.env, KUBECONFIG: given.kubeconfig, TRELLIS_RUNS: runs.path }
    await $({
      env,
      quiet: true,
    })`${join(import.meta.dirname, '../../../bin/trellis')} chaos report second -n ${space.name}`
    for (const node of ['miner-0', 'miner-1']) {
      const log = await $`cat ${runs.path}/*/logs/${node}.log`.text()
      expect.soft(log).toContain('the last lines of an earlier one come first')
    }
    await testnet.untilReady(120_000)
    expect([await genesisOf('miner-0'), await genesisOf('miner-1')]).toEqual([genesis, genesis])
  })
})
