import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { sidecarConfigs } from '../configs/sidecar-config.ts'
import { expand } from '../expand.ts'

/** Of the last node, when the first group has so many. */
function clientOfSeed(count: number) {
  const yaml = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  chain: { protocol: cometbft }
  groups: [{ name: full, role: full, count: ${count} }, { name: validator, role: miner }, { name: seed, role: bootstrap }]`
  const expanded = expand(parseDocuments(yaml, 'net.yaml', [testnetKind])[0]!.value)
  const ports = { p2p: 1, http: 2, admin: 3, client: { p2p: 4, api: 5, metrics: 6 } }
  const addresses = new Map(expanded.nodes.map(({ name }) => [name, { host: name, ...ports }]))
  return sidecarConfigs(expanded, { addresses, dataDirOf: () => '/data', commandOf: (_, words) => [...words] }).at(-1)!
    .client
}

test('the addresses that clients have passed on stay valid when a testnet with seeds is scaled', () => {
  const before = clientOfSeed(1)
  const after = clientOfSeed(4)
  expect(after.dials).toEqual(expect.arrayContaining(before.dials))
  expect(new Set(after.dials.map(({ host, port }) => `${host}:${port}`)).size).toBe(5)
  const [announced] = /external_address.*/.exec(before.files['config/config.toml']!)!
  expect(after.files['config/config.toml']).toContain(announced)
})
