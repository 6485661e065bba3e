// Testnets are judged alike by the parser (api/check/testnet.test.ts) and by a real API server with the generated
// definitions: the same table, both judges.
import { beforeAll, describe, expect, inject, test } from 'vitest'
import { bad, changes, good, testnetText } from '../fixtures/api/testnet-cases.ts'
import { type ApiAnswer, askApi } from './api-request.ts'
import { installDefinitions } from './definitions.ts'

const tier = inject('apiTier')
const testnets = '/apis/trellis.dev/v1alpha1/namespaces/default/testnets'

const namesLike = (pattern: RegExp): string[] => bad.map(({ name }) => name).filter(name => pattern.test(name))

/** What the API server takes although the parser does not, and why that is right. */
const taken: Readonly<Record<string, string>> = {
  'a status': 'objects of a cluster have one; the server ignores it where it is not its place',
  'regions without a known delay':
    'whether a region name is a known place needs the table of places; the operator says it in a condition',
  'too few miners at the beginning to finalize':
    'weights of single nodes stand in lists within lists, which cost the server too much; the operator says it in a condition',
  'a link twice': 'each with each would cost too much; the operator says it in a condition',
  'static peers that are both behind NAT':
    'its rules cannot order groups by their joining; the operator says it in a condition',
  'what does not work with an execution client': 'the operator says it in a condition',
  'seeds in a static topology': 'the operator says it in a condition',
  'what only our own chain has': 'the operator says it in a condition',
  'an execution client below another protocol': 'the operator says it in a condition',
  'a correlation of no jitter': 'it changes nothing; the operator says it in a condition',
  'transactions that no block has room for':
    'its rules cannot compare sizes such as 64KiB; the operator says it in a condition',
  ...Object.fromEntries(
    namesLike(/^peers: |^a snap sync of geth: /).map(name => [name, 'the operator says it in a condition']),
  ),
  ...Object.fromEntries(
    [
      'a client of another project for our own chain',
      'an unknown client',
      'a client of another protocol',
      ...namesLike(/^a preset whose exec\.|^a version that cannot run/),
      'two different setups',
      'a file outside the data of a node',
    ].map(name => [
      name,
      'its rules cannot read a field that is either text or fields; the operator says it in a condition',
    ]),
  ),
}
/**
 * Refused as well, but for another reason: by the path of the request, by the decoder, which stops at its first complaint, or
 * because a cluster needs the image of such a client.
 */
const refusedEarlier: ReadonlySet<string> = new Set([
  'another version',
  'a kind misspelt',
  'no kind',
  'a number for a name',
  'an invalid namespace',
  'all at once',
  'a client without commands',
  'a client that cannot be asked',
  'another word for the status command',
  'a preset that was not resolved',
  'an unknown placeholder',
  'a lookup without the id',
  'a write of what nothing reads',
  'a read of what nothing writes',
  'blocks that need transactions, without a command that sends one',
  ...bad.flatMap(({ name, problems }) => (/\.client\.exec\.(api|produce)\b/.test(problems[0]![0]) ? name : [])),
])

const create = (text: string): Promise<ApiAnswer> =>
  askApi(tier.address!, `${testnets}?dryRun=All&fieldValidation=Strict`, { method: 'POST', body: text })

describe.skipIf(tier.missing !== undefined)('the API server', () => {
  beforeAll(() => installDefinitions(tier.address!))

  test.each(good)('takes %s', async (_name, text) => {
    const { status, body } = await create(text)
    expect(body.message).toBeUndefined()
    expect(status).toBe(201)
  })

  test.each(bad.filter(({ name }) => !(name in taken)))('refuses $name', async ({ name, text, problems }) => {
    const { status, body } = await create(text)
    expect(status, body.message).toBeGreaterThanOrEqual(400)
    expect(status, body.message).toBeLessThan(500)
    if (refusedEarlier.has(name)) return
    // Every field that the parser blames is named, or one around it.
    for (const [path] of problems) {
      const names = path.split('.').slice(0, 2).join('.')
      expect(body.message).toContain(names.replace(/\[\d+\]$/, ''))
    }
  })

  test.each(Object.entries(taken))('takes %s: %s', async name => {
    const { status, body } = await create(bad.find(item => item.name === name)!.text)
    expect(status, body.message).toBe(201)
  })

  test('takes an execution client', async () => {
    const { status, body } = await create(
      testnetText({ chain: { execution: 'geth' }, groups: [{ name: 'm', role: 'miner' }] }),
    )
    expect(status, body.message).toBe(201)
  })

  test('fills in the defaults that the parser fills in', async () => {
    const { body } = await create(testnetText())
    expect(body.spec).toMatchObject({
      chain: { finality: { checkpointInterval: 8, quorum: '2/3' }, maxBlockBytes: '1MiB' },
      network: { stack: 'gossipsub', topology: { shape: 'discovered' }, regions: [], links: [] },
      defaults: {},
      groups: [
        { name: 'boot', count: 1, overrides: [] },
        { name: 'miner', count: 3 },
      ],
    })
  })

  describe('of a live testnet', () => {
    const name = 'live'
    const path = `${testnets}/${name}`
    const version = ({ body }: ApiAnswer) => (body.metadata as { resourceVersion: string }).resourceVersion

    test.each(changes)('judges the change $name', async ({ before, after, problem }) => {
      const text = (spec: Record<string, unknown>) => testnetText(spec, { metadata: { name } })
      const made = await askApi(tier.address!, testnets, { method: 'POST', body: text(before) })
      expect(made.status, made.body.message).toBe(201)
      try {
        const document = JSON.parse(text(after)) as { metadata: object }
        const body = { ...document, metadata: { ...document.metadata, resourceVersion: version(made) } }
        const answer = await askApi(tier.address!, `${path}?dryRun=All`, { method: 'PUT', body })
        if (problem === undefined) return expect(answer.status, answer.body.message).toBe(200)
        expect(answer.status, answer.body.message).toBe(422)
        // The server does not tell the place in a list by the same number, and blames the list for what is in no item.
        const [field, message, fix] = problem
        const names = field.replaceAll(/\[\d+\]/g, '[').split('[')
        for (const part of [...names, message, fix]) expect(answer.body.message).toContain(part)
      } finally {
        await askApi(tier.address!, path, { method: 'DELETE' })
      }
    })
  })
})
