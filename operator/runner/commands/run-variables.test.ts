// The secret outputs of a service, which the runner learns from its pod.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import { testnetSchema } from '../../../api/testnet/testnet.ts'
import { SimulatedChain } from '../../../test/support/simulated-chain.ts'
import { expand } from '../../../testnet/expand.ts'
import { type ChainInPods, readCommandViews } from './run-variables.ts'

const outputs = { address: '0x1', adminPassword: 'tr0ub4dor' }
const testnet = testnetSchema.parse({
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: 'hub' },
  spec: {
    groups: [{ name: 'm', role: 'miner', count: 2 }],
    services: [{ name: 'portal', image: 'any', command: ['serve'], uses: 'm-0' }],
  },
})
const { signal } = new AbortController()

/** Serves a status, after failing so many requests. */
async function pod(name: string, fields = {}, failures = 0) {
  const server = createServer((_, response) => {
    if (failures-- > 0) response.writeHead(503).end()
    else response.end(JSON.stringify({ ...new SimulatedChain(1_000).status(name, 'hub', {}), ...fields }))
  })
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { name, endpoint: { statusUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }
}

async function chainWithService() {
  const nodes = [
    await pod('m-0', {}, Infinity),
    await pod('m-1', { parameters: { chainId: 'theirs' } }),
    await pod('portal', { parameters: outputs }, 1),
  ]
  const chain = { input: { testnet, expanded: expand(testnet) }, target: { nodes } }
  return chain as unknown as ChainInPods
}

test('commands get the secret outputs and the id of the chain, also if one node has no status', async () => {
  const [view] = await readCommandViews([await chainWithService()], 'lab', signal)
  expect(view?.variablesAt('m-0')).toMatchObject({
    TRELLIS_PORTAL_ADMIN_PASSWORD: outputs.adminPassword,
    TRELLIS_CHAIN_ID: 'theirs',
    TRELLIS_RPC_URL: 'http://hub-m-0.hub--nodes.lab.svc:17402',
  })
  expect(view?.secrets).toContain(outputs.adminPassword)
  expect(view?.secrets).not.toContain(outputs.address)
})

test('commands on one chain get the outputs of another', async () => {
  const other = await chainWithService()
  Object.assign(other.input.expanded, { name: 'zone' })
  const [view] = await readCommandViews([await chainWithService(), other], 'lab', signal)
  expect(view?.variablesAt('m-0')).toMatchObject({ TRELLIS_ZONE_PORTAL_ADMIN_PASSWORD: outputs.adminPassword })
})
