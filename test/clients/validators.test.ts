// The fault `validator` on each kind of chain that the tests can run.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { cliqueProgram } from './clique.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { expectVerdict, injectFaults } from './experiment.ts'
import { clientYaml, hasClient, hasNamespaces, settingsOf, skipped } from './testnet.ts'

async function start(testnet: string) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  await cli.up(testnet)
  return cli
}

const changeOf = (name: string, node: string, validator: object, after?: string) => ({
  name,
  select: { names: [node] },
  validator,
  ...(after && { when: { after } }),
})

test.skipIf(!(await hasClient('cometbft')))('the example of the guide passes on kvstore', async () => {
  const groups = `    - { name: validator, role: validator, count: 3 }\n    - { name: full, role: full }`
  const cli = await start(clientYaml('cometbft', 'net', groups))
  const { finding, record } = await expectVerdict(cli, 'passed', exampleOf('docs/guides/validators.md').yaml())
  const [, joinedAt] =
    /full-0 joined the validator set with the weight 100 at height (\d+)/.exec(finding('effect').value) ?? []
  // The block before the first one of the new set announces it.
  expect(record.starts?.find(({ fault }) => fault === 'crash')?.cause?.height).toBe(Number(joinedAt) - 1)
  expect(finding('effect').evidence.join()).toMatch(/from 100 to 150.*validator-2 left the validator set/)
})

test('the commands of a chain change stakes in other units, two epochs later', async () => {
  const script = join(import.meta.dirname, '../fixtures/epoch-chain.mjs')
  const stake = ['{node}', script, 'stake', 'http://{host}:{port.api}', '{name}', '{weight}']
  const exec = {
    command: ['{node}', script, 'run', '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
    peer: '{name}@{host}:{port}',
    api: {
      head: { get: '/head', finalized: 'height', validators: 'stakes', peers: 'peers' },
      blocks: { get: '/blocks/{from}', producer: 'producer' },
    },
    validators: { join: stake, weight: stake, leave: { get: '/stake/{name}/0' }, unjail: ['true'] },
  }
  const chain = {
    protocol: 'exec',
    blockInterval: '500ms',
    promises: { blocks: 'leader', finality: 'instant' },
    calendar: { epoch: { every: 6 } },
  }
  const groups = [
    { name: 'validator', role: 'validator', count: 3, client: { exec } },
    { name: 'full', role: 'full', client: { exec } },
  ]
  const header = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' } }
  const cli = await start(JSON.stringify({ ...header, spec: { chain, groups } }))
  const faults = [
    changeOf('joins', 'full-0', { change: 'join' }),
    changeOf('grows', 'validator-1', { change: 'weight', weight: 200 }),
    changeOf('leaves', 'validator-2', { change: 'leave' }),
    { name: 'nap', when: { event: 'validators-changed' }, duration: '2s', select: { roles: ['full'] }, pause: {} },
  ]
  const { finding } = await expectVerdict(cli, 'passed', { faults })
  // The rewards of validator-0 make the new weights smaller than 100 and 200.
  expect(finding('effect').evidence.join()).toMatch(
    /full-0 joined .* weight \d\d(\.\d+)? at .* from 100 to 1\d\d(\.\d+)? at .* validator-2 left/,
  )

  // This command succeeds, and does nothing.
  const { effect } = await injectFaults(cli, changeOf('returns', 'validator-2', { change: 'unjail', within: '4s' }))
  expect(effect).toMatchObject({
    passed: null,
    value: expect.stringContaining('the set did not show the change within 4'),
  })
})

test.skipIf(!((await hasClient('etcd')) && (await hasNamespaces())))(
  'a member of etcd leaves to be a learner, and joins again',
  async () => {
    const groups = `    - { name: member, role: validator, count: 3, client: ${settingsOf('etcd')} }`
    const cli = await start(
      `apiVersion: ${API_VERSION}\nkind: Testnet\nmetadata: { name: net }\nspec:\n  groups:\n${groups}`,
    )
    const joins = changeOf('joins', 'member-0', { change: 'join' })
    const faults = [changeOf('leaves', 'member-0', { change: 'leave' }), { ...joins, stage: 2 }]
    const { finding } = await expectVerdict(cli, 'passed', { faults })
    expect(finding('effect').value).toMatch(/member-0 left the validator set.*member-0 joined/)
  },
)

const clique = await cliqueProgram(console.log)
const geth = 'program' in clique ? clique.program : skipped(clique.missing)

test.skipIf(!geth)('the signers of Clique vote a full node into the set, and out of it', async () => {
  const data = ['--datadir=.', '--password=password', '--lightkdf']
  const network = ['--config=peers.toml', '--nodekeyhex={key.secp256k1}', '--nodiscover', '--nat=none']
  const http = ['--http', '--http.addr={host}', '--http.port={port.api}', '--http.api=eth,web3,clique']
  const sealing = ['--mine', '--unlock=0', '--allow-insecure-unlock', '--syncmode=full', '--ipcdisable']
  // The name of a key's file ends with its address.
  const withSigner = ['sh', '-c', 'exec "$0" "$@" --miner.etherbase="0x$(ls keystore | sed s/.*--//)"']
  const client = {
    files: {
      password: 'none',
      key: '{validator.key.secp256k1}',
      'peers.toml': '[Node.P2P]\nListenAddr = "{host}:{port.p2p}"\nStaticNodes = [{peers}]\n',
    },
    exec: {
      prepare: [
        ['{node}', join(import.meta.dirname, '../fixtures/clique-genesis.mjs'), '{genesis}'],
        [geth, 'init', '--datadir=.', 'genesis.json'],
        [geth, 'account', 'import', ...data, 'key'],
      ],
      command: [...withSigner, geth, ...data, ...network, ...http, ...sealing, '--authrpc.port=0'],
      peer: '"enode://{id.enode}@{host}:{port}"',
      api: 'ethereum',
    },
  }
  const chain = { protocol: 'exec', blockInterval: '1s', promises: { finality: 'none', validators: 'changing' } }
  const groups = [
    { name: 'signer', role: 'validator', client },
    { name: 'full', role: 'full', client },
  ]
  const header = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' } }
  const cli = await start(JSON.stringify({ ...header, spec: { chain, groups } }))
  // A majority of two signers is both, so the leave also needs a block of the new one.
  const { effect } = await injectFaults(
    cli,
    changeOf('joins', 'full-0', { change: 'join' }),
    changeOf('leaves', 'full-0', { change: 'leave' }, 'joins'),
  )
  expect(effect).toMatchObject({
    passed: true,
    value: expect.stringMatching(/full-0 joined the validator set.*full-0 left the validator set/),
  })
})

test.skipIf(!(await exampled()))(
  'on a Cosmos SDK chain, a full node joins, a validator leaves and joins again, and a jailed one returns',
  async () => {
    const example = readFileSync(join(import.meta.dirname, '../../examples/cosmos/validators.yaml'), 'utf8')
    const [testnet, experiment] = example.split('\n---\n').map(text => parse(text).spec)
    const cli = await start(testnetYaml('net', testnet))
    // These happen while the other one is in jail.
    const leaves = changeOf('leaves', 'validator-1', { change: 'leave' }, 'away')
    const faults = [...experiment.faults, leaves, changeOf('again', 'validator-1', { change: 'join' }, 'leaves')]
    const { finding } = await expectVerdict(cli, 'passed', { faults })
    expect(finding('effect').checked?.count).toBe(faults.length)
  },
  300_000,
)
