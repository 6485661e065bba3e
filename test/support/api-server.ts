// Gives a test of the operator's runtime its own namespace on the API server that all test files share. The test
// reaches the server both directly and through a proxy that injects faults.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { Api } from '../../operator/runtime/api.ts'
import { type ConfigMap, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import type { ApiAddress } from '../cluster/api-tier.ts'
import { FaultProxy } from './fault-proxy.ts'

export const never = new AbortController().signal
/** For tests that do not concern leader election. */
export const alwaysLeader = { check: () => never }

export function apiOf(kubeconfig: string): Api {
  const config = new KubeConfig()
  config.loadFromString(kubeconfig)
  return new Api(config)
}

export interface TestNamespace {
  readonly namespace: string
  readonly proxy: FaultProxy
  /** This client goes through the proxy. */
  readonly api: Api
  /** This client bypasses the proxy. */
  readonly direct: Api
  readonly writer: Writer
  /** Writes a ConfigMap without the proxy. */
  put(name: string, data: Record<string, string>): Promise<ConfigMap>
  remove(name: string): Promise<void>
  close(): Promise<void>
}

/** Creates the namespace. `close` ends the connections and leaves the namespace to the API server, which ends with the run. */
export async function openTestNamespace(address: ApiAddress): Promise<TestNamespace> {
  const proxy = await FaultProxy.start(address)
  const direct = apiOf(readFileSync(address.kubeconfig, 'utf8'))
  const api = apiOf(proxy.kubeconfig)
  const writer = new Writer(direct, alwaysLeader)
  const namespace = `t-${randomBytes(5).toString('hex')}`
  await writer.create(
    resources.namespaces,
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    never,
  )
  return {
    namespace,
    proxy,
    api,
    direct,
    writer,
    put: (name, data) =>
      writer.apply(
        resources.configMaps,
        { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace, labels: { test: 'yes' } }, data },
        never,
      ),
    remove: async name => {
      await writer.delete(resources.configMaps, { namespace, name }, {}, never)
    },
    close: async () => {
      api.close()
      direct.close()
      await proxy.close()
    },
  }
}
