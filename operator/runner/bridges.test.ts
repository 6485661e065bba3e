// The secret outputs of a service, which the runner learns from its pod.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { API_VERSION } from '../../api/metadata.ts'
import { testnetSchema } from '../../api/testnet.ts'
import { SimulatedChain } from '../../test/support/simulated-chain.ts'
import { expand } from '../../testnet/expand.ts'
import { secretsInPods, variablesInPods } from './bridges.ts'

const outputs = { address: '0x1', adminPassword: 'tr0ub4dor' }
const testnet = testnetSchema.parse({
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: 'hub' },
  spec: {
    groups: [{ name: 'm', role: 'miner', expose: {} }],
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
  return { name, statusUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

async function chainWithService() {
  const nodes = [await pod('m-0'), await pod('portal', { parameters: outputs }, 1)]
  const chain = { given: { testnet, expanded: expand(testnet) }, target: { nodes } }
  return chain as unknown as Parameters<typeof secretsInPods>[0]
}

test('a run on one testnet learns them', async () => {
  const secrets = await secretsInPods(await chainWithService(), 'lab', signal)
  expect(secrets).toContain(outputs.adminPassword)
  expect(secrets).not.toContain(outputs.address)
})

test('a bridge gets them, but the pod of a step only the other outputs', async () => {
  const { at, ofCommands } = await variablesInPods([await chainWithService()], 'lab', signal)
  expect(Object.values(at[0]!('m-0'))).toContain(outputs.adminPassword)
  expect(ofCommands).toContainEqual({ name: 'TRELLIS_HUB_PORTAL_ADDRESS', value: '0x1' })
  expect(JSON.stringify(ofCommands)).not.toContain(outputs.adminPassword)
})

test('an experiment whose command uses one is refused', async () => {
  const chain = await chainWithService()
  const experiment = { checks: [{ command: ['sh', '-c', 'login $TRELLIS_HUB_PORTAL_ADMIN_PASSWORD'] }] }
  Object.assign(chain.given, { experiment })
  await expect(variablesInPods([chain], 'lab', signal)).rejects.toThrow(/uses TRELLIS_HUB_PORTAL_ADMIN_PASSWORD, but/)
})
