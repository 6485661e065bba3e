import { globSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { readDocuments } from '../../sdk/documents.ts'
import { checkPlain } from '../parsing/parse.ts'
import { testnetKind } from './testnet.ts'

const testnet = (group: string, chain = '') => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: t }
spec:
  chain: { protocol: cosmos, ${chain} }
  groups: [{ name: v, role: validator, count: 4, ${group} }]`
const check = (fields: string) => `
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: e }
spec:
  testnet: t
  faults: [{ name: cut, duration: 20s, partition: { shape: halves } }]
  checks: [{ name: c, ${fields} }]`
const group = (client: string, others = '') => testnet(`client: { command: chaind, ${client} }, ${others}`)
const pod = (fields: string) => group('', `pod: { ${fields} }`)

test.each([
  [
    pod(`volumes: [{ name: k, secret: { secretName: 'trellis-user-{index}' } }]`),
    /:7:\d+: .*secretName: contains \{index\}.*a group for each node/,
  ],
  [pod(`volumes: [{ name: k, secret: { secretName: 'trellis-user-{ordinal}' } }]`), /contains \{ordinal\}/],
  [pod(`labels: { node: '{name}' }`), /labels\.node: .*\{name\}/],
  [pod(`annotations: { a: 'node {indx}' }`), /annotations\.a: contains \{indx\}/],
  [pod(`env: [{ name: A, value: '{host}:{port.api}' }]`), /value: contains \{host\}/],
  [group('', `image: 'chain:{index}'`), /image: .*\{index\}/],
  [group(`files: { a.json: { alloc: { '{id}': 1 } } }`), /contains \{id\}, .* in the name of a field/],
  [testnet(`client: { command: './{name}/chaind' }`), /client\.command: contains \{name\}/],
  [
    testnet('client: { command: chaind }', `cosmos: { genesis: { chain_id: '{chain}' } }`),
    /chain_id: contains \{chain\}/,
  ],
  [check(`command: [curl, '{TRELLIS_RPC_URL}/status']`), /command\[1\]: contains \{TRELLIS_RPC_URL\}.*read a variable/],
  [check(`command: [sh, -c, 'curl http://{host}:8545 | jq .a']`), /contains \{host\}/],
  [check(`node: v-0, request: { get: '/block/{height}' }`), /request\.get: contains \{height\}/],
  [group('files: { node.ini: { a: 1 } }'), /files\.node\.ini: has fields, .* only into .*; give the whole text/],
  [group('files: { node.conf: { a: { b: 1 } } }'), /node\.conf\.a: has fields, and a \.conf file has only/],
])('refuses what cannot work, case %#', (text, expected) => {
  expect(() => parseResources(text, 'a.yaml')).toThrow(expected)
})

test.each([
  pod(`annotations: { json: '{"paths":["/a/{id}"]}', go: '{{ .Name }}{{end}}{{name}}', shell: '\${name}' }`),
  pod(`env: [{ name: FORMAT, value: '{name} {levelname} {message}' }]`),
  group('files: { a.json: { ether: 1000000000000000000, old: 1e+24, limit: 9007199254740992 } }'),
  group(`args: ['--moniker={name}'], files: { a.yaml: { labels: { a: '{index}' } }, node.ini: 'a={name}' }`),
  check(`command: [sh, -c, 'curl "$TRELLIS_RPC_URL" | jq "{id}"']`),
  check(`command: [curl, -d, '{"query":"{block{id}}"}', localhost]`),
])('takes exact numbers, and braces that are replaced or are text, case %#', text => {
  expect(parseResources(text, 'a.yaml')).toHaveLength(1)
})

test('the examples pass these rules', () => {
  const files = globSync('examples/{,clients/,chaos/}*.yaml')
  expect(files.flatMap(file => readDocuments(file)).length).toBeGreaterThan(20)
})

test('refuses a large number that has not come through the reader, as from kubectl', () => {
  const [document] = parseResources(group('files: { a.json: { gas: 9223372036854775807 } }'), 'a.yaml')
  const sent = JSON.stringify(document?.plain)
  expect(checkPlain(testnetKind, JSON.parse(sent))).toHaveProperty('value')
  expect(checkPlain(testnetKind, JSON.parse(sent.replace(/"!number (\d+)"/, '$1')))).toMatchObject({
    violations: [{ path: ['spec', 'groups', 0, 'client', 'files', 'a.json', 'gas'], fix: /put it in quotes/ }],
  })
})
