import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { patchFile, renderFile } from '../../clients/presets/files.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import { formatProblem } from './errors.ts'
import { valueAt } from './explain.ts'
import { objectsOf } from './parse.ts'
import { readerAt } from './yaml-numbers.ts'

/** Reads a text at a path, and passes it through JSON, as the files of a testnet and a cluster do. */
function read(path: string[], text: string) {
  const [object] = objectsOf(
    path.reduceRight((inner, field) => `{ ${field}: ${inner} }`, text),
    'a.yaml',
  )
  if (object?.mistakes[0]) throw new Error(formatProblem(object.mistakes[0]))
  return JSON.parse(JSON.stringify(valueAt(object?.data, path)))
}
const fieldsOf = (file: string, text: string) => read(['client', 'files', file], text)

const ADDRESS = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266'
const ZERO = `0x${'0'.repeat(40)}`
const numbers = [
  '1',
  '1.0',
  '-0.50',
  '1e18',
  '1e+24',
  '1000000000000000000',
  '9007199254740993',
  '9223372036854775807',
  '1000000000000000000000001',
]

test.each<[string, string, boolean]>([
  ...numbers.map((digits): [string, string, boolean] => [digits, digits, false]),
  ['0x539', '1337', false],
  ['0o17', '15', false],
  ['+.5', '0.5', false],
  [ADDRESS, ADDRESS, true],
  [ZERO, ZERO, true],
  ['0x200000000000000000000', '0x200000000000000000000', true],
  ['00000000000000000000000000000001', '00000000000000000000000000000001', true],
])('%s reaches each kind of file as %s', (typed, digits, isText) => {
  const written = isText ? `"${digits}"` : digits
  for (const [file, before, line] of [
    ['a.json', '{"v": 2.0}', `"v": ${written}\n`],
    ['a.toml', 'v = 2.0', `v = ${written}\n`],
    ['a.yaml', 'v: 2.0', `v: ${written}\n`],
    ['a.conf', '', `v=${digits}\n`],
  ] as const) {
    const fields = fieldsOf(file, `{ v: ${typed} }`)
    expect(renderFile(file, fields)).toContain(line)
    expect(patchFile(file, before, fields)).toContain(line)
    // A run's testnet.yaml and `plan --resolved` are read again.
    expect(fieldsOf(file, stringify(fields, { ...exactYaml, collectionStyle: 'flow' }))).toEqual(fields)
  }
})

test('keys stay as typed', () => {
  const keys = [ADDRESS, ZERO, '0x01', '007', '1.0', '1000000000000000000000001']
  expect(Object.keys(fieldsOf('a.json', `{ ${keys.map(key => `${key}: 1`)} }`))).toEqual(keys)
})

test('a change leaves the other values of a file as they are', () => {
  const json = '{"a": {"big": 1000000000000000000000001, "b": 1.0}}'
  expect(patchFile('a.json', json, { a: { c: 1 } })).toMatch(/"big": 1000000000000000000000001,\s+"b": 1\.0,\s+"c": 1/)
  const yaml = `# forks\nVERSION: 0x00000001\na:\n  to: ${ADDRESS}\n  s: '1'\n`
  expect(patchFile('a.yml', yaml, { a: { on: 'no', n2: 2, e: null } })).toBe(
    `${yaml}  "on": "no"\n  n2: 2\n  e: null\n`,
  )
})

test.each([
  ['a.json', '0x00', /a\.yaml:1:\d+: .*0x00 may be a text or a number; put it in quotes .* write 0x0 for/],
  ['a.json', '0644', /put it in quotes for the text, or write 644 for the number/],
  ['a.toml', '0x7fffffffffffffff', /put it in quotes for the text, or write 9223372036854775807/],
  ['a.json', '.inf', /is no finite number; put it in quotes/],
])('refuses in %s the ambiguous %s', (file, typed, expected) => {
  expect(() => fieldsOf(file, `{ v: ${typed} }`)).toThrow(expected)
})

test('a number means what its place needs, also through an alias', () => {
  const text = '{ rate: &n 1.0, client: { env: { params: *n }, files: { a.json: { <<: [{ v: *n }] } } } }'
  const { rate, client } = read([], text)
  expect([rate, client.env.params, renderFile('a.json', client.files['a.json'])]).toEqual([1, 1, '{\n  "v": 1.0\n}\n'])
  expect(fieldsOf('a.conf', '{ v: 007 }')).toEqual({ v: '007' })
  expect(() => read(['pod', 'volumes'], '[{ secret: { defaultMode: 0400 } }]')).toThrow(/octal .*; write 256/)
})

test('a generator gets large numbers as texts, as its notation has them', () => {
  const values = '[1e18, 1000000000000000000000001, 0.123456789012345678, 1.50, 1e3, 0x10]'
  expect(read(['generator', 'values', 'amount'], values)).toEqual([
    '1000000000000000000',
    '1000000000000000000000001',
    '0.123456789012345678',
    1.5,
    1_000,
    16,
  ])
})

test.each(['testnet', 'chaos-experiment'])('exactly the fields of open type in a %s have a reader', name => {
  const root = JSON.parse(readFileSync(`schemas/${name}.json`, 'utf8'))
  const wrong: string[] = []
  const walk = (schema: typeof root, path: (string | number)[]): void => {
    if (schema.$ref) walk(valueAt(root, schema.$ref.split('/').slice(1)), path)
    for (const option of schema.anyOf ?? schema.oneOf ?? []) walk(option, path)
    for (const [field, each] of Object.entries(schema.properties ?? {})) walk(each, [...path, field])
    if (schema.additionalProperties) walk(schema.additionalProperties, [...path, 'name'])
    if (schema.items) walk(schema.items, [...path, 0])
    const isOpen = !['$ref', 'type', 'anyOf', 'oneOf', 'enum', 'const'].some(keyword => keyword in schema)
    // An alternative of a variation has the fields of a group.
    if (isOpen && !readerAt(path) && !path.includes('oneOf')) wrong.push(path.join('.'))
    if (['integer', 'number'].includes(schema.type) && readerAt(path) === 'client') wrong.push(path.join('.'))
  }
  walk(root, [])
  expect(wrong).toEqual([])
})
