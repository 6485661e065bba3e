import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { callCommand } from '../../../test/local/call-command.ts'
import { experimentYaml } from '../../../test/local/command-line.ts'
import { temporaryRoot } from '../../../test/local/testnet-folder.ts'

/** Nothing listens on its port, so a command that asks the cluster ends with another error. */
const kubeconfig = {
  apiVersion: 'v1',
  kind: 'Config',
  'current-context': 'absent',
  clusters: [{ name: 'absent', cluster: { server: 'https://127.0.0.1:1' } }],
  users: [{ name: 'absent', user: {} }],
  contexts: [{ name: 'absent', context: { cluster: 'absent', user: 'absent' } }],
}

test.each([
  ['--shard=1/2', '--shard and --rerun are for runs that this command starts'],
  ['--rerun', '--shard and --rerun are for runs that this command starts'],
  ['--fail-fast', '--fail-fast is for runs that this command starts'],
])('%s is refused for the operator before anything is planned', async (option, refusal) => {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const experiment = experimentYaml('net', '{ name: cut, duration: 2s, partition: { shape: halves } }')
  writeFileSync(join(root, 'cut.yaml'), `${experiment}  variations: { faults.cut.duration: [2s, 3s] }\n`)
  writeFileSync(join(root, 'kubeconfig'), JSON.stringify(kubeconfig))
  const place = { folder: root, home: join(root, 'home') }
  const { stdout, stderr } = await callCommand(place, 'chaos', 'run', 'cut.yaml', '--kubeconfig', 'kubeconfig', option)
  expect(stdout).toBe('')
  expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(refusal)])
})
