// The scripts of the exec example in an image without any program, with what docs/guides/kubernetes/own-image.md promises an ordinary image.
// @module-tag full
import { cp, mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { judge } from '../../../chaos/verdict/judge.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { exampleOf } from '../../guide-examples.ts'
import { installed } from '../chart.ts'
import { loadFiles } from '../client-image.ts'
import { create } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { processesIn } from '../pod-processes.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const EMPTY = 'trellis.test/empty:built'
const SECRET = 'a-password-of-the-signer'
/** Only the image of the process `signer` has it. */
const NODE = '/usr/local/bin/node'
const repository = join(import.meta.dirname, '../../..')

const scripts = {
  'facts.mjs': `import { readFileSync, writeFileSync } from 'node:fs'
    for (const folder of [process.env.HOME, '/tmp']) writeFileSync(folder + '/written', '')
    export const facts = [process.getuid(), process.env.PASSWORD.length, readFileSync('/settings/mode', 'utf8')].join(' ')`,
  'signer.mjs': `import { createServer } from 'node:net'
    import { facts } from './facts.mjs'
    createServer(socket => socket.end()).listen(80, '0.0.0.0', () => console.log('listening as', facts))
    let last = Date.now()
    setInterval(() => { if (Date.now() - last > 3000) console.log('was stopped'); last = Date.now() }, 100)
    process.on('SIGTERM', () => process.exit(0))`,
}

const exec = {
  ports: { api: 8080, signer: 80 },
  setup: [['./facts.mjs'], [NODE, './facts.mjs']],
  prepare: [[NODE, './facts.mjs']],
  processes: [{ name: 'signer', image: given.nextNodeImage, listens: 'signer', command: [NODE, './signer.mjs'] }],
  command: ['node', './exec/chain.mjs', '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
  watch: ['{node}', './exec/watch.mjs', 'http://{host}:{port.api}'],
}
const pod = {
  securityContext: { runAsUser: 1234 },
  env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'signer', key: 'password' } } }],
  volumes: [{ name: 'settings', configMap: { name: 'settings' } }],
  volumeMounts: [{ name: 'settings', mountPath: '/settings' }],
  egress: [{ to: [{ ipBlock: { cidr: '192.0.2.0/24' } }] }],
}

async function findSidecarPids(testnet: RunningTestnet, node: string): Promise<number[]> {
  const uid = (await testnet.pod(node))?.metadata.uid ?? expect.unreachable(`${node} has no pod`)
  const processes = await processesIn(given.machines!, uid)
  return processes.filter(({ command }) => command.includes('/sidecar.js')).map(({ pid }) => pid)
}

test.skipIf(notOurMachines)('scripts run in any image, and a process in an image of its own', async () => {
  await Promise.all([installed(), loadFiles(EMPTY, '/none', async root => void (await mkdir(root)))])
  const space = await TestNamespace.create('own-image')
  onTestFinished(() => space.remove())
  const named = (name: string) => ({ name, namespace: space.name })
  await create(resources.secrets, { metadata: named('signer'), stringData: { password: SECRET } })
  await create(resources.configMaps, { metadata: named('settings'), data: { mode: 'strict' } })
  await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-own-image-'))
  await cp(join(repository, 'examples/clients/exec'), join(folder.path, 'exec'), { recursive: true })
  const groups = [{ name: 'miner', role: 'miner', count: 2, client: { exec }, pod }]
  const [addImage, up] = exampleOf('docs/guides/kubernetes/own-image.md').commands({
    busybox: EMPTY.replaceAll('/', '\\/'),
    ' > examples/clients/in-pods.yaml': '',
    'examples/clients/in-pods.yaml': 'net.yaml',
  })
  const example = parse(await $({ cwd: repository })`sh -c ${addImage}`.text())
  const document = { ...example, metadata: { name: 'net' }, spec: { ...example.spec, groups } }
  for (const [name, text] of Object.entries({ ...scripts, 'net.yaml': JSON.stringify(document) }))
    await writeFile(join(folder.path, name), text)
  const run = $({ quiet: true, cwd: folder.path, env: { ...process.env, KUBECONFIG: given.kubeconfig } })
  const trellis = (...words: string[]) => run`${join(repository, 'bin/trellis')} ${words} --context -n ${space.name}`

  await run`${join(repository, 'bin/trellis')} ${up!.split(' ').slice(1)} -n ${space.name} --detach`
  const testnet = space.running('net')
  await testnet.untilCondition('Converged', 'True', 180_000)
  const sidecarPids = await findSidecarPids(testnet, 'miner-1')
  expect.soft(sidecarPids).not.toEqual([])
  const record = await new Experiments(testnet).untilRecorded('processes', {
    ...withoutWaiting,
    faults: [
      faultOn('miner-0', 'pause', { pause: {} }),
      faultOn('miner-1', 'kill', { duration: '1s', kill: {} }),
      faultOn('miner-0/signer', 'restart', { at: '5s', duration: '1s', restart: {} }),
      faultOn('miner-0/signer', 'crash', { at: '9s', duration: '1s', kill: {} }),
    ],
  })
  const effect = judge(record).findings.find(({ id }) => id === 'effect')!
  expect.soft(effect, effect.evidence.join('\n')).toMatchObject({ passed: true })
  expect.soft(record.exits?.filter(({ node }) => node === 'miner-0')).toMatchObject([
    { process: 'signer', code: 0 },
    { process: 'signer', signal: 'SIGKILL' },
  ])
  const digest = expect.stringMatching(/^sha256:[0-9a-f]{64}$/)
  for (const name of [EMPTY, given.nextNodeImage])
    expect.soft(record.images).toContainEqual({
      image: expect.stringContaining(name),
      digest,
      users: ['miner-0', 'miner-1'].map(() => expect.any(String)),
    })

  // The killed node can start again only if its signer has ended with it, and so has freed its port.
  await testnet.untilCondition('Provisioned', 'True', 60_000)
  // A kill ends only the client, so its next start waits neither for the kubelet's back-off nor for a new sidecar.
  expect.soft(await findSidecarPids(testnet, 'miner-1')).toEqual(expect.arrayContaining(sidecarPids))
  const { stdout: log } = await trellis('logs', 'net', 'miner-0', '--since', '10m')
  expect.soft(log).toContain(`[signer] listening as 1234 ${SECRET.length} strict`)
  expect.soft(log).toContain('[signer] was stopped')
  await trellis('dump', 'net', '--output', 'dump')
  const { stdout: dumped } = await run`grep -rh ^ dump`
  expect.soft(dumped).toContain('trellis_node_head_height')
  expect(dumped + JSON.stringify(record)).not.toContain(SECRET)
})
