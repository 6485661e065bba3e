import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import type { ChangeRequest } from '../../../api/experiment/validator-changes.ts'
import { NodeClient } from '../../target/node-client.ts'
import type { FaultRun } from '../fault-run.ts'
import { sendChange } from './send.ts'

test('a node’s vote is withdrawn after the run was aborted', async () => {
  const abort = new AbortController()
  const received: unknown[] = []
  await using sidecar = createServer(async (incoming, response) => {
    received.push(await json(incoming))
    abort.abort()
    response.end('{}')
  })
  await once(sidecar.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(sidecar.address() as AddressInfo).port}`
  const net = {
    testnet: { nodes: [{ name: 'a', changes: {} }] },
    sampler: { rounds: [{ views: [{ name: 'a' }] }] },
    isStopped: () => false,
    clientOf: (name: string) => new NodeClient({ name, statusUrl: url, adminUrl: url }),
  }
  const run = { net, signal: abort.signal, now: Date.now } as unknown as FaultRun
  const request: ChangeRequest = { change: 'leave', node: 'b', weight: 0 }

  await sendChange({ request, sender: 'all', deadline: Infinity, isShown: () => false }, run)
  expect(received).toEqual([request, { ...request, isWithdrawn: true }])
})
