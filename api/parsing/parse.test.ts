import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { formatProblem, InputError } from './errors.ts'
import { MAX_DOCUMENTS, MAX_INPUT_CHARS, MAX_PROBLEMS } from './parse.ts'
import { MAX_KEYS } from './yaml-syntax.ts'

const head = 'apiVersion: trellis.dev/v1alpha1\nkind: Testnet\nmetadata:\n  name: demo\n'
const spec = `spec:
  groups:
    - name: boot
      role: bootstrap
    - name: miner
      role: miner
      count: 3
`
const lines = (text: string): string[] => {
  try {
    parseResources(text, 'demo.yaml')
  } catch (error) {
    if (error instanceof InputError) return error.problems.map(formatProblem)
    throw error
  }
  return []
}

describe('where', () => {
  test.each([
    ['an unknown field, at its name', `${head}${spec}  lod: {}\n`, /^demo\.yaml:12:3: spec\.lod: .*`load`/],
    ['a wrong value, at the value', `${head}${spec}  seed: [1]\n`, /^demo\.yaml:12:9: spec\.seed: /],
    [
      'a number for a text, without its other spelling',
      `${head}spec:\n  groups:\n    - { name: m, role: miner, image: 0x10 }\n`,
      /; put it in quotes$/,
    ],
    [
      'a number for a client, with the fields of one',
      `${head}spec:\n  groups:\n    - { name: m, role: miner, client: 5 }\n`,
      /^demo\.yaml:7:39: spec\.groups\[0\]\.client: expected an object, got 5; its fields are `preset`/,
    ],
    [
      'a value left empty, at its name',
      `${head}spec:\n  groups:\n`,
      /^demo\.yaml:6:3: spec\.groups: expected a list, got nothing/,
    ],
    [
      'a missing field, at its parent',
      `${head}spec:\n  groups:\n    - name: boot\n`,
      /^demo\.yaml:7:7: spec\.groups\[0\]\.role: is missing; .*`miner`/,
    ],
    [
      'behind an alias, at the anchor',
      `${head}spec:\n  groups:\n    - &m {name: m, role: miner, count: 0}\n    - *m\n`,
      /^demo\.yaml:7:40: spec\.groups\[0\]\.count: 0 is below/,
    ],
    ['in the second document', `${head}${spec}---\n${head}${spec}  seed: {}\n`, /^demo\.yaml:24:9: spec\.seed: /],
    [
      'in a document with CRLF',
      `${head}${spec}  seed: {}\n`.replaceAll('\n', '\r\n'),
      /^demo\.yaml:12:9: spec\.seed: /,
    ],
    ['after a byte order mark', `\ufeff${head}${spec}  seed: {}\n`, /^demo\.yaml:12:9: spec\.seed: /],
  ])('%s', (_name, text, expected) => {
    expect(lines(text)[0]).toMatch(expected)
  })
})

describe('invalid YAML', () => {
  test.each([
    ['a tab', `${head}spec:\n\tgroups: []\n`, /^demo\.yaml:6:1: is not valid YAML: .*; indent with spaces/],
    ['an open quote', `${head}spec: "x\n`, /^demo\.yaml:\d+:\d+: is not valid YAML: /],
    [
      'a field twice',
      `${head}${spec}  seed: 1\n  seed: 2\n`,
      /^demo\.yaml:13:3: spec: is not valid YAML: it has `seed` twice; keep one of the two/,
    ],
    ['an unknown tag', `${head}${spec}  seed: !secret x\n`, /^demo\.yaml:12:9: is not valid YAML: .*; remove the tag/],
    ['an alias of nothing', `${head}${spec}  seed: *nobody\n`, /nobody/],
    [
      'a Markdown fence',
      `\`\`\`yaml\n${head}${spec}\`\`\`\n`,
      /^demo\.yaml:1:1: has the fence of a Markdown code block/,
    ],
    ['a list', '- a\n', /^demo\.yaml:1:1: expected an object/],
    ['text', 'hello', /^demo\.yaml:1:1: expected an object/],
    ['nothing', '', /^demo\.yaml: is empty/],
    ['comments only', '# nothing\n---\n# still\n', /^demo\.yaml: is empty/],
    ['bytes of something else', '\u0000\u0001\u0002', /^demo\.yaml: is binary data, not a Testnet/],
  ])('%s', (_name, text, expected) => {
    expect(lines(text)[0]).toMatch(expected)
  })
})

describe('ordinary YAML', () => {
  const read = (text: string) => parseResources(text, 'demo.yaml').map(({ value }) => value)
  const clean = read(`${head}${spec}`)

  test('merges mappings: own fields win, and then earlier ones', () => {
    const groups = `spec:
  groups:
    - &boot { name: boot, role: bootstrap }
    - name: miner
      <<: [&miner { role: miner, count: 3 }, *boot, { count: 4 }]
`
    expect(read(`${head}${groups}`)).toEqual(clean)
    expect(lines(`${head}${groups.replace('3', '0')}`)[0]).toMatch(/^demo\.yaml:9:41: spec\.groups\[1\]\.count: 0/)
    expect(lines(`${head}${spec}  <<: 1\n`)[0]).toMatch(/^demo\.yaml:12:3: spec: `<<` merges only mappings/)
  })
  test('takes a carriage return alone for the end of a line', () => {
    expect(read(`# a testnet\n${head}${spec}`.replaceAll('\n', '\r'))).toEqual(clean)
  })
  test.each([
    ['after a colon', spec.replace('count: ', 'count:\u00a0'), '11:13'],
    ['as indentation', spec.replace('      count', '\u00a0\u00a0    count'), '11:1'],
    ['after a dash', spec.replace('- name: miner', '-\u00a0name: miner'), '9:6'],
    ['after a value', spec.replace('count: 3', 'count: 3\u00a0'), '11:15'],
  ])('names a no-break space %s', (_name, text, place) => {
    expect(lines(`${head}${text}`)).toEqual([
      expect.stringContaining(`demo.yaml:${place}: has a no-break space (U+00A0)`),
    ])
  })
  test('leaves a no-break space in a text or a comment alone', () => {
    const annotations = '  annotations: # \u00a0\n    a: 20\u00a0km\n    b: "\u00a0"\n    c: |\n      \u00a0x\n'
    expect(read(`${head}${annotations}${spec}`)[0]?.metadata.annotations).toEqual({
      a: '20\u00a0km',
      b: '\u00a0',
      c: '\u00a0x\n',
    })
  })

  const service = 'apiVersion: v1\nkind: Service\nmetadata: { name: a, name: twice }\n'
  const listOf = (...documents: string[]) =>
    `apiVersion: v1\nkind: List\nitems:\n${documents.map(each => `- ${each.trimEnd().replaceAll('\n', '\n  ')}\n`).join('')}`
  test('drops what a cluster has added', () => {
    const added = '  uid: 0a5c\n  generation: 1\n  managedFields: [{ manager: kubectl }]\n  finalizers: [a]\n'
    expect(read(`${head}${added}${spec}status: { phase: Running }\n`)).toEqual(clean)
    const applied = `  annotations: { kubectl.kubernetes.io/last-applied-configuration: ${'x'.repeat(5_000)} }\n`
    expect(read(`${head}${applied}${spec}`)[0]?.metadata.annotations).toEqual({})
  })
  test.each([
    ['documents', `${`${service}---\n`.repeat(100)}${head}${spec}`],
    ['items of a List', listOf(service, `${head}${spec}`)],
  ])('skips the %s of other APIs', (_name, text) => {
    expect(read(text)).toEqual(clean)
    expect(parseResources(text, 'demo.yaml')[0]?.skipped[0]).toBe('Service')
  })
  test('places a problem within a List', () => {
    expect(lines(listOf(`${head}${spec}  seed: {}`))[0]).toMatch(/^demo\.yaml:15:11: spec\.seed: /)
  })
  test.each([
    ['trellis.dev/v1alpha1', 'Experiment'],
    ['trellis.dev/v1', 'Testnet'],
    ['trelis.dev/v1alpha1', 'Chaos'],
    ['trellis.io/v1alpha1', 'Network'],
    ['v1', 'TestNet'],
    ['v1', 'ChaosExperimnet'],
  ])('does not skip %s %s', (apiVersion, kind) => {
    const other = `${head.replace('trellis.dev/v1alpha1', apiVersion).replace('Testnet', kind)}${spec}`
    expect(lines(`${head}${spec}---\n${other}`)[0]).toMatch(/^demo\.yaml:1[34]:\d+: (kind|apiVersion): /)
  })
  test.each([
    [
      'services:\n  a: { image: !reset b }\n',
      /is a Compose file, not a Testnet or a ChaosExperiment; `trellis init --from`/,
    ],
    [
      `${service}---\napiVersion: apps/v1\nkind: StatefulSet\n`,
      /is a Kubernetes manifest of kind StatefulSet, .*--pods/,
    ],
    ['{"line":1,"kind":"run"}\n{"line":2,"kind":"end"}\n', /is the journal of a run, .*`trellis chaos judge`/],
  ])('names a file of another kind', (text, expected) => {
    expect(lines(text)).toEqual([expect.stringMatching(expected)])
  })
})

describe('bounds', () => {
  test('a file too large', () => {
    expect(lines('#'.repeat(MAX_INPUT_CHARS + 1))[0]).toMatch(/more than 1048576; split it/)
  })
  test('too many documents', () => {
    expect(lines('---\na: 1\n'.repeat(MAX_DOCUMENTS + 1))[0]).toMatch(/65 documents/)
  })
  test('an alias bomb', () => {
    const level = (n: number) =>
      `a${n}: &a${n} [${Array(9)
        .fill(`*a${n - 1}`)
        .join(', ')}]\n`
    const bomb = `a0: &a0 [x]\n${Array.from({ length: 9 }, (_, n) => level(n + 1)).join('')}`
    expect(lines(bomb)[0]).toMatch(/^demo\.yaml:7:\d+: .*aliases and merges repeat more than 1000000 values/)
  })
  const keys = (count: number) => Array.from({ length: count }, (_, n) => `k${n}: 1`)
  test.each([
    ['keys', keys(MAX_KEYS + 2).join('\n'), /^demo\.yaml:3000\d:\d+: has a mapping with more than 30000 keys/],
    ['keys in braces', `{${keys(MAX_KEYS + 1).join()}}`, /^demo\.yaml:1:\d+: has a mapping with more than 30000/],
    ['tokens', `a: [${'1,'.repeat(500_000)}]`, /^demo\.yaml:1:4000\d\d: has more than 400000 tokens/],
    ['empty documents', '---\n'.repeat(100_000), /^demo\.yaml:2001:\d+: has more than 2000 documents/],
    ['merges', `${'{<<: '.repeat(400)}{${keys(5_000).join()}}${'}'.repeat(400)}`, /aliases and merges repeat more/],
    ['repeated text', `a: &a ${'x'.repeat(500_000)}\nb: [${'*a,'.repeat(40)}]`, /:2:\d+: .* 16777216 characters/],
    [
      'levels through an alias',
      `a: &a ${'['.repeat(400)}${']'.repeat(400)}\nb: ${'['.repeat(400)}*a${']'.repeat(400)}`,
      /:2:404: .*nested more than 500/,
    ],
  ])('too many %s', (_name, text, expected) => {
    expect(lines(text)).toEqual([expect.stringMatching(expected)])
  })
  test('thousands of problems are not all explained', () => {
    expect(lines(`${head}${spec}  ${keys(20_000).join('\n  ')}`).at(-1)).toMatch(/has at least 900 more problems/)
  })
  test.each([
    ['a value', 'seed: &x {a: [*x]}'],
    ['a merge', 'seed: &x {<<: *x}'],
  ])('an alias that contains itself, as %s', (_name, field) => {
    expect(lines(`${head}${spec}  ${field}\n`)[0]).toMatch(/^demo\.yaml:12:\d+: .*the alias \*x contains itself/)
  })
  test.each([
    ['brackets', '['.repeat(20_000)],
    ['dashes', '- '.repeat(20_000)],
    ['question marks', '? '.repeat(20_000)],
  ])('nesting by %s', (_name, text) => {
    expect(lines(text)[0]).toMatch(/^demo\.yaml:1:\d+: is nested more than 500 levels deep/)
  })
  test('more problems than are listed', () => {
    const fields = Array.from({ length: MAX_PROBLEMS + 7 }, (_, n) => `  field${n}: 1\n`).join('')
    const printed = lines(`${head}${spec}${fields}`)
    expect(printed).toHaveLength(MAX_PROBLEMS + 1)
    expect(printed.at(-1)).toMatch(/has 7 more problems/)
  })
  test('a prototype is not a field', () => {
    expect(lines(`${head}${spec}  __proto__: {seed: 1}\n`)[0]).toMatch(/^demo\.yaml:12:3: spec\.__proto__: /)
  })
})

test('several documents of both kinds keep their order and their places', () => {
  const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cut
spec:
  testnet: demo
  faults:
    - name: halves
      duration: 20s
      partition: {shape: halves}
`
  const parsed = parseResources(`${head}${spec}---\n${experiment}`, 'demo.yaml')
  expect(parsed.map(({ value }) => value.kind)).toEqual(['Testnet', 'ChaosExperiment'])
  const later = parsed[1]?.problem({ path: ['spec', 'faults', 0, 'duration'], message: 'm', fix: 'n' })
  expect(later && formatProblem(later)).toBe('demo.yaml:21:17: spec.faults[0].duration: m; n')
})

test('any text is a list of documents or an InputError whose places are in the text', async () => {
  const line = fc.constantFrom(
    'apiVersion: trellis.dev/v1alpha1',
    'kind: Testnet',
    'metadata: {name: x}',
    'spec:',
    '  groups:',
    '  - name: a',
    '    role: miner',
    '---',
    '&a',
    '*a',
    '? [',
    '}',
    '"',
    '\t',
    'x: |',
    '<<: *a',
    '!!binary x',
  )
  const text = fc.oneof(
    fc.string({ maxLength: 200 }),
    fc.array(line, { maxLength: 16 }).map(all => all.join('\n')),
  )
  await fc.assert(
    fc.property(text, input => {
      try {
        parseResources(input, 'f')
      } catch (error) {
        expect(error).toBeInstanceOf(InputError)
        const { problems } = error as InputError
        expect(problems.length).toBeGreaterThan(0)
        for (const { line = 1, column = 1 } of problems) {
          expect(line).toBeGreaterThanOrEqual(1)
          expect(line).toBeLessThanOrEqual(input.split('\n').length + 1)
          expect(column).toBeGreaterThanOrEqual(1)
        }
      }
    }),
    { numRuns: 300 },
  )
})

test.each([
  "client: { exec: { command: [a], api: { url: 'http://{host}', headers: 'X-Team: MadeUp4711' } } }",
  'client: { env: DATABASE=MadeUp4711 }',
  'client: { files: MadeUp4711 }',
  "client: { exec: { command: 'node --password=MadeUp4711' } }",
  'client: { exec: { command: [a], accounts: [{ address: a, privateKey: 47114711471147114711 }] } }',
  "nodes: [{ name: a, url: 'wss://me:MadeUp4711@rpc.example/v2/MadeUp4711MadeUp4711' }]",
  "nodes: [{ name: a, url: 'rpc.example/v2/MadeUp4711MadeUp4711' }]",
])('an error quotes no secret of %s', fields => {
  const problems = lines(`${head}spec:\n  groups:\n    - { name: m, role: miner, ${fields} }\n`)
  expect(problems).not.toEqual([])
  expect(problems.join()).not.toMatch(/MadeUp|4711/)
})
