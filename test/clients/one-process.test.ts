// Faults inside a node, by an ordinary user: on one of its processes, on the link between two, and a restart with a command.
// @module-tag full
import { expect, onTestFinished, test } from 'vitest'
import { repositoryRoot } from '../../tools/ci/test-files.ts'
import { faultOn, injectFaults } from './experiment.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, hasNamespaces, settingsOf } from './testnet.ts'

const app = "require('net').createServer(s => s.on('error', Object).pipe(s)).listen({port.app}, '{host}')"
/** It gives up when the application closes the connection, or has not answered for two seconds. */
const caller = `const s = require('net').connect({port.app}, '{host}').on('close', () => process.exit(7)).on('error', Object)
const late = setTimeout(() => process.exit(8), 2000)
s.on('data', () => late.refresh())
setInterval(() => s.write('.'), 100)`

test.skipIf(!(await hasNamespaces()))(
  'the kernel cuts a process off, and its sidecar kills it and runs a command',
  { timeout: 240_000 },
  async () => {
    const cli = ordinaryUser()
    onTestFinished(() => cli.remove())
    const processes = [
      { name: 'app', command: ['node', '-e', app], listens: 'app' },
      { name: 'caller', command: ['node', '-e', caller], connects: 'app' },
    ]
    const { exec } = JSON.parse(settingsOf('exec').replaceAll(repositoryRoot.replace(/\/$/, ''), cli.checkout))
    const client = JSON.stringify({ exec: { ...exec, processes, ports: { ...exec.ports, app: 9_100 } } })
    await cli.up(clientYaml('exec', 'net', `    - { name: a, role: miner, client: ${client} }`, {}))
    const after = (fault: string) => ({ when: { after: fault, delay: '3s' } })
    const run = [['sh', '-c', 'echo {name} $(cat note); exit 3']]
    const { record, effect } = await injectFaults(
      cli,
      { name: 'cut', duration: '4s', partition: { shape: 'groups', groups: [['a-0/caller'], ['a-0/app']] } },
      faultOn('a-0/app', 'crash', { ...after('cut'), duration: '1s', kill: {} }),
      faultOn('a-0', 'repair', { ...after('crash'), duration: '1s', restart: { files: { note: 'hello' }, run } }),
    )
    expect(effect.evidence.join('\n')).toMatch(/cut: a-0\/caller was cut off/)
    expect(effect.evidence).toContain('crash: a-0/app was killed')
    expect(record.exits!.slice(0, 3).toSorted((a, b) => a.process!.localeCompare(b.process!))).toMatchObject([
      { process: 'app', askedBy: 'experiment', signal: 'SIGKILL' },
      { process: 'caller', code: 8, isConsequence: true },
      { process: 'caller', code: 7, isConsequence: true },
    ])
    expect(record.commands).toMatchObject([
      { name: 'repair', exitCode: 3, output: expect.stringMatching(/\na-0 hello$/) },
    ])
  },
)
