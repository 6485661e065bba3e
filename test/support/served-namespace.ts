// A namespace of a simulated cluster with an operator that serves it, for one test. Everything stops when the test ends.
import { onTestFinished } from 'vitest'
import type { OperatorConfig } from '../../operator/config.ts'
import { FaultProxy } from './fault-proxy.ts'
import type { SimulatedCluster } from './simulated-cluster.ts'
import { startTestOperator, type TestOperator, testConfig } from './test-operator.ts'
import { TestnetHandle } from './testnet-handle.ts'

export interface ServedNamespace {
  readonly namespace: string
  /** The Testnet `net` in the namespace. It does not exist until the test applies it. */
  readonly net: TestnetHandle
  readonly operator: TestOperator
  /** This proxy sits between the operator and the API server. */
  readonly proxy: FaultProxy
}

export async function serveNamespace(
  cluster: SimulatedCluster,
  config: Partial<OperatorConfig> = {},
): Promise<ServedNamespace> {
  const namespace = await cluster.namespace()
  const proxy = await startProxyForTest(cluster)
  const operator = await startOperatorForTest(proxy.kubeconfig, testConfig(namespace, config))
  return { namespace, net: new TestnetHandle(cluster, namespace, 'net', operator.tail), operator, proxy }
}

export async function startProxyForTest({ tier }: SimulatedCluster): Promise<FaultProxy> {
  const proxy = await FaultProxy.start(tier)
  onTestFinished(() => proxy.close())
  return proxy
}

export async function startOperatorForTest(kubeconfig: string, config: OperatorConfig): Promise<TestOperator> {
  const operator = await startTestOperator(kubeconfig, config)
  onTestFinished(async () => {
    await operator.stop()
  })
  return operator
}
