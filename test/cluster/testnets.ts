// Each test case has its own namespace, applies Testnets there, and waits for their conditions. When a wait times out,
// the test prints everything that could explain it.

import type { TestnetStatus } from '../../api/cluster/status.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { podName, testnetSelector } from '../../operator/build/names.ts'
import { type Pod, resource, resources } from '../../operator/runtime/resource.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { ask, type Changes, change, create, get, list, remove } from './cluster-api.ts'
import { stateOf } from './explanation.ts'
import { until } from './until.ts'

export const testnetKind = resource<StoredTestnet>('trellis.dev/v1alpha1', 'Testnet', 'testnets')

/** A small testnet has these settings besides its groups. They make blocks and checkpoints come quickly. */
export const quick = { chain: { blockInterval: '500ms', finality: { checkpointInterval: 4 } } }
export const boot = { name: 'boot', role: 'bootstrap' } as const
export const miners = (count: number, more: Changes = {}) => ({ name: 'miner', role: 'miner', count, ...more })

/** This label marks the namespaces of the cases. */
export const CASE_LABEL = 'trellis.test/case'

export class TestNamespace {
  readonly name: string

  private constructor(name: string) {
    this.name = name
  }

  static async create(name: string): Promise<TestNamespace> {
    const full = `trellis-${name}-${process.pid}`
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted', [CASE_LABEL]: name }
    await create(resources.namespaces, { metadata: { name: full, labels } })
    await until(
      `the service account of ${full}`,
      { withinMs: 20_000 },
      async () => (await list(resource('v1', 'ServiceAccount', 'serviceaccounts'), full)).length > 0,
    )
    return new TestNamespace(full)
  }

  /** Creates a Testnet with these groups. `spec` adds further fields. */
  async testnet(name: string, groups: readonly object[], spec: Changes = {}): Promise<RunningTestnet> {
    const { apiVersion, kind } = testnetKind
    const body = { apiVersion, kind, metadata: { name, namespace: this.name }, spec: { ...quick, groups, ...spec } }
    await create(testnetKind, body)
    return this.running(name)
  }

  /** Returns a handle for a Testnet that was applied in another way. */
  running(name: string): RunningTestnet {
    return new RunningTestnet(this.name, name)
  }

  /**
   * Deletes the namespace, and resolves when nothing runs in it. The namespace itself takes longer to go, which
   * cases/afterwards.test.ts checks.
   */
  async remove(): Promise<void> {
    await remove(resources.namespaces, { name: this.name })
    // Kubernetes waits five seconds before it begins to empty a namespace.
    for (const { metadata } of await list(testnetKind, this.name)) await remove(testnetKind, metadata)
    const hasEnded = ({ status }: Pod) => status?.phase === 'Succeeded' || status?.phase === 'Failed'
    await until(
      `no pod runs in ${this.name}`,
      { withinMs: 90_000, everyMs: 200, describe: () => stateOf(this.name) },
      async () => (await list(resources.pods, this.name)).every(hasEnded),
    )
  }
}

export class RunningTestnet {
  readonly namespace: string
  readonly name: string

  constructor(namespace: string, name: string) {
    this.namespace = namespace
    this.name = name
  }

  /** @throws Error when it is gone */
  async stored(): Promise<StoredTestnet> {
    const found = await get(testnetKind, this)
    if (!found) throw new Error(`Testnet ${this.namespace}/${this.name} is gone`)
    return found
  }

  async status(): Promise<TestnetStatus> {
    return (await this.stored()).status ?? {}
  }

  /** Applies a merge patch to the spec. */
  async change(spec: Changes): Promise<void> {
    await change(testnetKind, this, { spec })
  }

  /** Replaces each group with what `edit` returns for it. */
  async changeGroups(edit: (group: Testnet['spec']['groups'][number]) => object): Promise<void> {
    const { spec } = await this.stored()
    await this.change({ groups: (spec as Testnet['spec']).groups.map(edit) })
  }

  async until<T>(
    what: string,
    withinMs: number,
    condition: () => Promise<T> | T,
  ): Promise<NonNullable<Exclude<T, false>>> {
    const describe = () => stateOf(this.namespace)
    return await until(`${what} (${this.namespace}/${this.name})`, { withinMs, everyMs: 200, describe }, condition)
  }

  /** Waits until the condition has this status for the Testnet's current spec. */
  async untilCondition(type: string, status: 'True' | 'False' | 'Unknown', withinMs: number, reason?: string) {
    return await this.until(`${type} is ${status}${reason ? ` for ${reason}` : ''}`, withinMs, async () => {
      const stored = await this.stored()
      const found = (stored.status?.conditions ?? []).find(one => one.type === type)
      return (
        found?.status === status &&
        found.observedGeneration === stored.metadata.generation &&
        (reason === undefined || found.reason === reason) &&
        found
      )
    })
  }

  /** Waits until the Testnet is Ready, with all conditions that make up Ready, and with all its nodes. */
  async untilReady(withinMs = 60_000): Promise<TestnetStatus> {
    await this.untilCondition('Ready', 'True', withinMs)
    return await this.status()
  }

  async pods(): Promise<Pod[]> {
    const [[label, value]] = Object.entries(testnetSelector(this.name)) as [[string, string]]
    return await list(resources.pods, this.namespace, `${label}=${value}`)
  }

  async pod(node: string): Promise<Pod | undefined> {
    return await get(resources.pods, { namespace: this.namespace, name: podName(this.name, node) })
  }

  /** Returns the JSON at a path of a node's HTTP API, read through the API server. */
  async node<T>(node: string, path: string, withinMs?: number): Promise<T> {
    const pod = `${podName(this.name, node)}:17402`
    return await ask<T>(`/api/v1/namespaces/${this.namespace}/pods/${pod}/proxy${path}`, withinMs)
  }

  async nodeStatus(node: string, withinMs?: number): Promise<NodeStatus> {
    return await this.node<NodeStatus>(node, '/status', withinMs)
  }

  async delete(): Promise<void> {
    await remove(testnetKind, this)
  }
}
