// Advice must be possible to follow: the fields that it names exist, and the testnet that gets it accepts them.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { standardApis } from '../../api/client/client-api.ts'
import { checkPlain } from '../../api/parsing/parse.ts'
import { type ConfigLayer, mergeLayers } from '../../api/testnet/config-layers.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { clientFixes } from './client-fixes.ts'
import { fittingFixes } from './testnet-rows.ts'

const root = join(import.meta.dirname, '../..')
const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const FIELD = /`((?:spec|client|exec|api|chain|promises|heal|steadyState|network|load|request)(?:\.\w+)+)(?=\\?`|: )/g
const fieldsIn = (text: string): string[] => [...text.matchAll(FIELD)].map(([, field]) => field!)

/** Returns the code of these folders without its comments. */
const codeOf = (folders: string): string =>
  globSync(`{${folders}}/**/*.ts`, { cwd: root, exclude: ['**/*.test.ts'] })
    .map(file => read(file).replace(/^\s*(\/\/|\/?\*).*/gm, ''))
    .join('\n')

/** Returns the path of each field of a JSON schema. */
function pathsIn(schema: unknown, path = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return []
  const { properties = {}, ...others } = schema as { properties?: object }
  return [
    ...Object.entries(properties).flatMap(([name, each]) => [`${path}.${name}`, ...pathsIn(each, `${path}.${name}`)]),
    ...Object.values(others).flatMap(each => pathsIn(each, path)),
  ]
}

test('every field that a message names is in a schema', () => {
  const paths = globSync('schemas/*.json', { cwd: root }).flatMap(file => pathsIn(JSON.parse(read(file))))
  const named = new Set(fieldsIn(codeOf('api,chaos,cli,clients,local,operator,sdk,sim,testnet')))
  expect(named.size).toBeGreaterThan(80)
  // A genesis may have any fields.
  const exists = (field: string) =>
    paths.some(path => path.endsWith(`.${field.replace(/(cosmos\.genesis)\..*/, '$1')}`))
  expect([...named].filter(field => !exists(field))).toEqual([])
})

const submit = { submit: ['send'], api: { block: { transactions: 'ids' } } }
const reported = (kind: string, names: string[]) =>
  Object.fromEntries(names.map(name => [name, { exec: { api: { [kind]: { [name]: 'value' } } } }]))

/** What a user writes to follow the advice that names a field. */
const changes: Record<string, ConfigLayer> = {
  ...reported('head', ['finalized', 'stateRoot', 'peers', 'validators', 'consensus', 'now']),
  ...reported('block', ['producer', 'nextProposer', 'time', 'signers', 'doubleSigners', 'transactions']),
  height: { exec: { ...submit, submit: { post: '/', height: 'height' } } },
  'exec.lookup': { exec: { lookup: { get: '/{id}' } } },
  'exec.read': { exec: { ...submit, submit: ['set', '{key}', '{value}'], read: { get: '/{key}' } } },
  'exec.submit': { exec: submit },
  'exec.produce': { exec: { produce: ['mine'] } },
  'api.notReady': { exec: { api: { notReady: 'loading' } } },
  'api.headers': { exec: { api: { headers: { key: 'secret' } } } },
  'api.cookieFile': { exec: { api: { cookieFile: '.cookie' } } },
  'api.tls': { exec: { api: { url: 'https://{host}', tls: { ca: 'a', cert: 'b', key: 'c', serverName: 'd' } } } },
  'promises.emptyBlocks': { promises: { emptyBlocks: false }, exec: submit },
  'promises.finality': { promises: { finality: 'none' } },
  'promises.finalityDistance': { promises: { finalityDistance: 10 } },
  'promises.survivesCrash': { promises: { survivesCrash: 'blocks' } },
  'promises.blockTimes': { promises: { blockTimes: 'other' } },
  'promises.prunes': { promises: { prunes: true } },
}
/** Only `fittingFixes` names these, because some testnets refuse them. */
const conditional = ['exec.produce', 'promises.finalityDistance']

test('each field that a client is advised to report is tried below', () => {
  const advised = [...codeOf('chaos,sdk').matchAll(/\breport (?:[\w ]+ )?(?:as )?`(\w+)`/g)].map(([, name]) => name)
  expect(Object.keys(changes)).toEqual(expect.arrayContaining(advised))
})

describe.each([{}, { nodes: [{ name: 'a', url: 'https://a' }] }])('in a group with %j', group => {
  const apis = [...standardApis.map(standard => ({ standard })), { head: { get: '/' }, block: { get: '/' } }]
  test.each(apis)('the API %j accepts what is advised', api => {
    const check = (change: ConfigLayer) => {
      const { exec, promises } = mergeLayers({ exec: { api, ...(!group.nodes && { command: ['chaind'] }) } }, change)
      const groups = [{ name: 'all', role: 'validator', count: 1, client: { exec }, ...group }]
      const spec = { chain: { protocol: 'exec', promises }, groups }
      return checkPlain(testnetKind, {
        apiVersion: 'trellis.dev/v1alpha1',
        kind: 'Testnet',
        metadata: { name: 'net' },
        spec,
      })
    }
    const plain = check({})
    if (!('value' in plain)) return expect.unreachable(JSON.stringify(plain))
    const fitting = fieldsIn(
      Object.values(fittingFixes(plannedFacts(plain.value), clientFixes(plain.value.spec))).join(),
    )
    expect(Object.keys(changes)).toEqual(expect.arrayContaining(fitting))
    for (const field of Object.keys(changes).filter(each => fitting.includes(each) || !conditional.includes(each)))
      expect.soft(check(changes[field]!), field).not.toHaveProperty('violations')
  })
})
