import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parse.ts'
import { REDACTED, Redactor, secretsIn } from '../../foundation/redaction.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { expand } from '../../testnet/expand.ts'
import { clientPorts, sidecarConfigs } from '../../testnet/sidecar-config.ts'
import { clientKeys } from './client-keys.ts'

test('no key of a client is left in its commands, its files or its log, and its identity stays', () => {
  const command = [
    'run',
    '{key}',
    '0x{key.secp256k1}',
    'a:{validator.key}',
    '{validator.key.secp256k1}',
    '{password}',
    '{id.libp2p}',
  ]
  const groups = [{ name: 'a', role: 'miner', client: { exec: { command } } }]
  const text = testnetText({ chain: { protocol: 'cometbft' }, groups })
  const testnet = parseDocuments(text, 'net.yaml', [testnetKind])[0]!.value
  const expanded = expand(testnet)
  const addresses = new Map([['a-0', { host: 'a-0', p2p: 1, http: 2, admin: 3, client: clientPorts(expanded)('a-0') }]])
  const places = {
    addresses,
    dataDirOf: () => '/data',
    commandOf: (_: unknown, words: readonly string[]) => [...words],
  }
  const [config] = sidecarConfigs(expanded, places)
  const { command: filled, files } = config!.client
  const redactor = new Redactor()
  redactor.learn([...secretsIn(config), ...clientKeys(testnet)])

  const expected = ['run', REDACTED, `0x${REDACTED}`, `a:${REDACTED}`, REDACTED, REDACTED, filled.at(-1)]
  expect(redactor.value(config)).toMatchObject({ client: { command: expected } })
  expect(redactor.text(`starting ${filled.join(' ')}`)).toBe(`starting ${expected.join(' ')}`)
  for (const file of ['config/node_key.json', 'config/priv_validator_key.json'])
    expect(JSON.stringify(redactor.value(config))).not.toContain(JSON.parse(files[file]!).priv_key.value)
})
