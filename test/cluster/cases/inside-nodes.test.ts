// Checks, workloads, faults on one process, a restart with a command and an upgrade, in pods of the example chain.
// @module-tag full

import { copyFile, mkdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { judge } from '../../../chaos/verdict/judge.ts'
import { podName } from '../../../operator/build/names.ts'
import { DATA_DIR } from '../../../operator/build/node-configs.ts'
import { installPrograms } from '../../../tools/debian-programs.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { findingIn, linesOfFinding } from '../../support/findings.ts'
import { installed } from '../chart.ts'
import { loadFiles } from '../client-image.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const OLD = 'trellis.test/chain:old'
const NEXT = 'trellis.test/chain:next'
/** From the creation of the experiment to the halt. Its runner must start and restart a node in this time. */
const BLOCKS_TO_HALT = 100
const LOST_BLOCKS = 12
const example = join(import.meta.dirname, '../../../examples/clients/exec')

/** The old release ends after the block that the file `halt` names, and again each time that it is started. */
const halting = `const haltHeight = () => (existsSync('halt') && Number(readFileSync('halt'))) || Infinity
if (chain.length > haltHeight()) { console.error('start the next release'); process.exit(1) }
const next = mine
mine = () => chain.length > haltHeight() || next()
setInterval(() => chain.length > haltHeight() && setTimeout(() => process.exit(0), 500), 20)`

const rollBack = `const chain = JSON.parse(fs.readFileSync('chain.json'))
const lost = chain.splice(-Number(fs.readFileSync('depth')))
fs.writeFileSync('chain.json', JSON.stringify(chain))
console.log('{name} lost', lost.length, 'blocks')`

/** Loads an image with a shell and the example chain. It borrows the Node of the sidecar, and so stays small. */
const loadRelease = (reference: string, addition = '') =>
  loadFiles(reference, '/bin/sh', async root => {
    const bin = join(root, 'bin')
    await mkdir(bin, { recursive: true })
    await copyFile('/bin/busybox', join(bin, 'busybox'))
    for (const applet of ['sh', 'sleep', 'wget']) await symlink('busybox', join(bin, applet))
    const node = 'exec /opt/trellis/loader --library-path /opt/trellis/lib /opt/trellis/node "$@"'
    await writeFile(join(bin, 'node'), `#!/bin/sh\n${node}\n`, { mode: 0o755 })
    await copyFile(join(example, 'watch.mjs'), join(root, 'watch.mjs'))
    // With the example's lottery, the run would need long to confirm the block interval.
    const source = await readFile(join(example, 'chain.mjs'), 'utf8')
    const even = source.replace('-Math.log(Math.random())', '(0.5 + Math.random())')
    await writeFile(join(root, 'chain.mjs'), `${even}\n${addition}`)
  })

const exec = {
  command: ['node', '/chain.mjs', '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
  watch: ['node', '/watch.mjs', 'http://{host}:{port.api}'],
  submit: { post: '/transactions', body: '{transaction}' },
  processes: [{ name: 'app', command: ['sleep', '86400'] }],
}
const chain = { protocol: 'exec', blockInterval: '500ms', promises: { finality: 'none' } }
const groups = [
  miners(2, { image: OLD, client: { exec } }),
  { name: 'full', role: 'full', image: NEXT, client: { exec } },
]

const checks = [
  { name: 'command', node: 'full-0', image: NEXT, command: ['sh', '-c', 'wget -q -O - "$TRELLIS_RPC_URL/blocks"'] },
  {
    name: 'request',
    node: 'full-0',
    request: { get: '/blocks', expect: 'head.height >= $previous.head.height' },
  },
  {
    name: 'once',
    image: NEXT,
    command: ['sh', '-c', '[ ! -e /tmp/tried ] || { echo again; exit 3; }; echo >/tmp/tried'],
  },
].map(check => ({ ...check, every: '1s' }))

const sending = `while sleep 0.5; do
  count=$((count + 1))
  id=$(wget -q -O - --post-data "own-$count" "$TRELLIS_FULL_0_RPC_URL") &&
    printf '{"kind":"send","node":"%s","id":"%s","spends":"%s"}\\n' "$TRELLIS_FULL_0_RPC_URL" $id $count
done`

test.skipIf(notOurMachines)(
  'checks run while a process is killed and paused, a node is rolled back, and the miners halt and get their next image',
  async () => {
    await installPrograms({ '/usr/bin/busybox': 'busybox-static' }, console.error)
    await installed()
    await loadRelease(OLD, halting)
    await loadRelease(NEXT)
    const space = await TestNamespace.create('inside')
    onTestFinished(() => space.remove())
    const testnet = await space.testnet('net', groups, { chain })
    await testnet.untilReady(240_000)

    const height = (await testnet.nodeStatus('miner-0')).head.height + BLOCKS_TO_HALT
    const kubectl = [given.kubectl, '--kubeconfig', given.kubeconfig, '-n', space.name]
    for (const node of ['miner-0', 'miner-1'])
      await $`${kubectl} exec ${podName('net', node)} -c node -- sh -c ${`echo ${height} >${DATA_DIR}/halt`}`
    const restart = {
      files: { depth: `${LOST_BLOCKS}` },
      run: [['node', '--eval', rollBack]],
      loses: { blocks: LOST_BLOCKS },
    }
    const record = await new Experiments(testnet).untilRecorded('inside', {
      steadyState: withoutWaiting.steadyState,
      checks,
      workload: { image: NEXT, command: ['sh', '-c', sending] },
      faults: [
        faultOn('full-0/app', 'crash', { kill: {} }),
        faultOn('full-0/app', 'hang', { when: { after: 'crash', delay: '2s' }, pause: {} }),
        faultOn('miner-1', 'roll-back', { duration: '1s', restart }),
        { name: 'next', when: { after: 'roll-back' }, select: { groups: ['miner'] }, upgrade: { height, image: NEXT } },
      ],
      heal: { within: '2m', observe: '1s' },
    })
    const verdict = judge(record)
    for (const id of ['effect', 'crash', 'durability', 'step-roll-back', 'workload'] as const) {
      const finding = findingIn(verdict, id)
      expect.soft(finding.passed, linesOfFinding(finding)).toBe(true)
    }

    const [command, request, once] = record.checks!
    for (const { problem, misses, passes } of [command!, request!]) {
      expect.soft({ problem, misses }).toEqual({ misses: [] })
      expect.soft(passes.at(-1)?.from).toBeGreaterThan(record.windows.at(-1)!.plannedStart)
    }
    expect.soft(once).toMatchObject({ tries: 2, misses: [{ exitCode: 3, output: 'again' }] })

    const executed = new Set(record.blockReadings!.flatMap(({ transactions = [] }) => transactions.map(({ id }) => id)))
    const sends = record.operations!.filter(operation => operation.kind === 'send')
    const senders = sends.flatMap(({ id, node, spends }) => (executed.has(id!) ? `${spends ? 'own ' : ''}${node}` : []))
    expect.soft(new Set(senders)).toEqual(new Set(['miner-0', 'miner-1', 'full-0', 'own full-0']))
    const counts = sends.flatMap(({ spends }) => (spends ? Number(spends) : []))
    expect.soft(counts, 'each line is read once').toEqual(counts.map((_, index) => index + 1))

    const changes = record.events.flatMap(({ event }) => (event.kind === 'process' ? event.change : []))
    expect.soft(changes).toEqual(['killed', 'started', 'paused', 'resumed'])

    expect
      .soft(record.commands)
      .toMatchObject([{ output: expect.stringMatching(`\nminer-1 lost ${LOST_BLOCKS} blocks$`) }])

    expect(findingIn(verdict, 'effect').value).toContain(`halted at height ${height}, and went on with ${NEXT}`)
    const images = async () => (await testnet.pods()).map(({ spec }) => spec!.containers[0]!.image).sort()
    await expect.poll(images, { timeout: 30_000 }).toEqual([NEXT, OLD, OLD])
  },
)
