// A cluster whose answers a test writes, for refusals and for orders of events that a real API server does not give on demand.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type Cluster, connect } from '../../sdk/cluster/connect.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

/** An object, the items of a list, or the status of an error. */
type Answer = object | number

/** Returns a connection to a server on loopback, which lasts until the test ends. */
export async function scriptedCluster(
  answer: (method: string, path: string) => Answer | Promise<Answer>,
): Promise<Cluster> {
  const server = createServer(async ({ method = '', url = '' }, response) => {
    const given = await answer(method, url.replace(/\?.*/, ''))
    if (typeof given === 'number') return void response.writeHead(given).end('{}')
    response.end(JSON.stringify(Array.isArray(given) ? { metadata: { resourceVersion: '1' }, items: given } : given))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const config = {
    clusters: [{ name: 'own', cluster: { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'own', context: { cluster: 'own' } }],
  }
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const kubeconfig = join(root, 'kubeconfig')
  writeFileSync(kubeconfig, JSON.stringify(config))
  const cluster = connect({ kubeconfig, context: 'own' }, 'trellis', {})
  onTestFinished(() => {
    cluster.close()
    server.close()
  })
  return cluster
}
