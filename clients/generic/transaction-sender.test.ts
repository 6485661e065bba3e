import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { thisProcess } from '../../runtime/node-process.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import { transactionSender } from './transaction-sender.ts'

const parts = { node: thisProcess, config: { client: { env: {} }, dataDir: tmpdir() } } as unknown as ChainApiParts

test('the command of a wallet may take longer than one request', { timeout: 15_000 }, async () => {
  const send = transactionSender(parts, ['sh', '-c', `sleep ${QUERY_WITHIN_MS / 1_000}.2; echo {transaction}`])
  expect(await send({ transaction: 'ab12' })).toEqual({ kind: 'send', outcome: 'ok', id: 'ab12' })
})
