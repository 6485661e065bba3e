// What the parser refuses (api/check/testnet.test.ts) is also refused in a cluster: by a real API server with the generated
// definitions, or else by the operator's check of the object that this server would store.

import { beforeAll, describe, expect, inject, test } from 'vitest'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { bad, changes, good, testnetText } from '../fixtures/api/testnet-cases.ts'
import { type ApiAnswer, askApi } from './api-request.ts'
import { installDefinitions, installFieldPolicies } from './definitions.ts'

const tier = inject('apiTier')
const testnets = '/apis/trellis.dev/v1alpha1/namespaces/default/testnets'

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
  'a snapshot for clients of another project',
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
  beforeAll(async () => {
    await installDefinitions(tier.address!)
    await installFieldPolicies(tier.address!)
  })

  test.each(good)('takes %s', async (_name, text) => {
    const { status, body } = await create(text)
    expect(body.message).toBeUndefined()
    expect(status).toBe(201)
  })

  // The objects of a cluster have a status, and the server ignores one that is written with the spec.
  test.each(bad.filter(({ name }) => name !== 'a status'))(
    'or the operator refuses $name',
    async ({ name, text, problems }) => {
      const { status, body } = await create(text)
      if (status === 201) {
        const reported = checkStored(body as unknown as StoredTestnet).problems?.join('\n')
        for (const [path] of problems) expect(reported).toContain(path)
        return
      }
      expect(status, body.message).toBeGreaterThanOrEqual(400)
      expect(status, body.message).toBeLessThan(500)
      if (refusedEarlier.has(name)) return
      // Every field that the parser blames is named, or one around it.
      for (const [path] of problems) {
        const names = path.split('.').slice(0, 2).join('.')
        expect(body.message).toContain(names.replace(/\[\d+\]$/, ''))
      }
    },
  )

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
