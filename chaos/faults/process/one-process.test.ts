import { expect, test } from 'vitest'
import { InputError } from '../../../api/parsing/errors.ts'
import { parseDocuments } from '../../../api/parsing/parse.ts'
import { anotherFault, lastWindow, withEvent } from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { checkAgainst } from '../../experiment/check.ts'
import { experimentKind } from '../../experiment/document.ts'
import { resolveExperiment } from '../../experiment/resolve.ts'
import { rowsOf } from '../../model/network/link-rules.ts'
import { compile } from '../compile.ts'

const processes = Object.entries({ app: [7], signer: [8], log: [], main: [7, 8] }).map(([name, ports]) => ({
  name,
  ports,
}))
const nodes = ['v-0', 'v-1', 'own-0'].map(name => ({
  name,
  group: name.split('-')[0]!,
  role: 'miner',
  region: 'eu',
  host: '',
  peerId: '',
  ...(name !== 'own-0' && { processes }),
}))

function read(fields: string) {
  const spec = `{testnet: net, faults: [{name: a, duration: 5s, ${fields}}]}`
  const text = `{apiVersion: trellis.dev/v1alpha1, kind: ChaosExperiment, metadata: {name: e}, spec: ${spec}}`
  const { value } = parseDocuments(text, 'f.yaml', [experimentKind])[0]!
  const [violation] = checkAgainst(value, 'net', nodes)
  if (violation) throw new Error(`${violation.message}; ${violation.fix}`)
  return compile(resolveExperiment(value), nodes)[0]!
}
const between = (sides: string): string => `partition: {shape: groups, groups: ${sides}}`

test.each([
  ['select: {names: [v-1/app]}, kill: {}', ['v-1'], []],
  ['select: {process: main}, pause: {stagger: 1s}', ['v-0', 'v-1'], []],
  [between('[[v-1], [v-1/app]]'), ['v-1'], [7]],
  [between('[[v/signer], [v/main]]'), ['v-0', 'v-1'], [8, 8]],
  ['select: {names: [v-0], process: main}, partition: {shape: isolate}', ['v-0'], [7, 8]],
])('%s hits %j, and cuts only the ports %j', (fields, targets, ports) => {
  const compiled = read(fields)
  expect(compiled).toMatchObject({ targets, grudge: new Map(), traits: { impairs: 'work' } })
  const rows = [...rowsOf(compiled, nodes, 'id', 1).values()]
  expect(rows.flatMap(({ classes }) => classes[0]!.peers.map(({ port }) => port))).toEqual(ports)
})

test.each([
  ['select: {names: [v-1/ap]}, kill: {}', 'v-1 has no process `ap`; it has app, signer, log, main'],
  ['select: {names: [own-0/main]}, kill: {}', "Trellis' own node is one process"],
  ['select: {names: [v-9/app]}, kill: {}', 'the testnet has no name `v-9`'],
  ['select: {names: [v-0/app, v-1]}, kill: {}', 'does not name the same process'],
  ['select: {process: app}, kill: {wipe: true}', 'does not apply to one process'],
  ['select: {process: app}, restart: {run: [[a]]}', 'does not apply to one process'],
  ['select: {process: app}, latency: {delay: 1s}', 'cannot act on one process'],
  ['select: {process: app}, partition: {shape: halves}', 'write `isolate`'],
  [between('[[v-0], [v-1/app]]'), 'does not separate two processes of the same nodes'],
  [between('[[v-0], [v-0/log]]'), 'name it in `listens` or `connects`'],
  [between('[[v-0/app], [v-0/signer]]'), 'to connect `app` with `signer`'],
  ['restart: {loses: {blocks: 3}}', 'needs `run` or `files`'],
  ["restart: {run: [[a, '{key}']]}", 'contains {key}'],
  ['restart: {files: {a.ini: {b: 1}}}', 'write its whole text'],
])('%s is refused', (fields, text) => {
  const said = (error: Error) => (error instanceof InputError ? JSON.stringify(error.problems) : error.message)
  return expect(Promise.try(read, fields).then(() => 'accepted', said)).resolves.toContain(text)
})

const onApp = (does: 'kill' | 'cut') => [
  ({ testnet }: { testnet: { nodes: object[] } }) => void Object.assign(testnet.nodes[1]!, { processes }),
  anotherFault({ kind: 'kill', process: { does, name: 'app' } }, ['b'], 25_000, 30_000),
]
const killedAt = (at: number, name = 'app') => withEvent('b', { kind: 'process', at, name, change: 'killed' })
const panicAt = (at: number) => withEvent('b', { kind: 'alarm', at, name: 'panic', text: 'boom', lines: ['boom'] })

testFinding('effect', [
  ['its sidecar has killed the process', 'passed', 'b/app was killed', ...onApp('kill'), killedAt(25_010)],
  ['only another process', 'no-effect', 'not reported as killed', ...onApp('kill'), killedAt(25_010, 'log')],
  ['only before the fault', 'no-effect', 'not reported as killed', ...onApp('kill'), killedAt(22_000)],
  [
    'a cut of an idle link',
    'no-effect',
    'no traffic',
    ...onApp('cut'),
    lastWindow({ counters: [{ node: 'b', links: [] }] }),
  ],
])

testFinding('alarms', [
  ['a panic without the application', 'passed', 'had taken a process', ...onApp('kill'), panicAt(26_000)],
  ['a panic after it is back', 'proof', 'b logged a panic', ...onApp('kill'), panicAt(34_000)],
])
