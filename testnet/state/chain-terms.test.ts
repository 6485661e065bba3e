import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { expand } from '../expand.ts'
import { chainTermsOf } from './chain-terms.ts'

const client = { exec: { command: ['chaind'], status: ['status'], submit: ['submit', '{transaction}'] } }

test.each([
  ['leader', undefined, 500],
  ['leader', { rate: 48 }, 20],
  ['turns', { rate: 48 }, 500],
])('with `blocks: %s` and the load %j, heads are compared as if a block came every %i ms', (blocks, load, ms) => {
  const chain = { protocol: 'exec', blockInterval: '500ms', promises: { blocks } }
  const groups = [{ name: 'member', role: 'validator', count: 3, client }]
  const documents = parseDocuments(testnetText({ chain, groups, load }), 'net.yaml', [testnetKind])
  expect(documents.map(({ value }) => chainTermsOf(expand(value)).blockIntervalMs)).toEqual([ms])
})
