// Sets up what the benchmarks of cluster size run on: a real API server and controller-manager, a simulated kubelet,
// and the definitions and the operator of one checkout.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import type { Api } from '../../../operator/runtime/api.ts'
import { type ApiResource, resources } from '../../../operator/runtime/resource.ts'
import { Writer } from '../../../operator/runtime/writer.ts'
import { startControlPlane } from '../../cluster/control-plane.ts'
import { alwaysLeader, apiOf, never } from '../../support/api-server.ts'
import { SimulatedKubelet } from '../../support/simulated-kubelet.ts'
import { testRunner } from '../../support/test-operator.ts'

export const NAMESPACE = 'size'
const MACHINES = Array.from({ length: 10 }, (_, index) => `machine-${index}`)

export interface SizeGround {
  readonly api: Api
  readonly kubelet: SimulatedKubelet
  /** This folder is removed together with the cluster. */
  readonly folder: string
  create(kind: ApiResource, name: string, spec: object): Promise<void>
  remove(kind: ApiResource, name: string): Promise<unknown>
  /** Starts a program of the checkout with the credentials of an administrator. */
  run(program: string, args: readonly string[], nodeArgs?: readonly string[]): ChildProcess
  /** Resolves when the operator leads. */
  startOperator(): Promise<ChildProcess>
}

export async function onSizeGround<T>(checkout: string, use: (ground: SizeGround) => Promise<T>): Promise<T> {
  const { customResourceDefinitions } = await import(join(checkout, 'tools/generate/crds.ts'))
  const tier = await startControlPlane({}, customResourceDefinitions())
  const api = apiOf(readFileSync(tier.kubeconfig, 'utf8'))
  const writer = new Writer(api, alwaysLeader)
  const kubelet = new SimulatedKubelet(api, MACHINES, () => true)
  const children: ChildProcess[] = []
  const run: SizeGround['run'] = (program, args, nodeArgs = []) => {
    const child = spawn(process.execPath, [...nodeArgs, join(checkout, `dist/${program}.js`), ...args], {
      env: { ...process.env, KUBECONFIG: tier.kubeconfig },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    children.push(child)
    return child
  }
  const startOperator = async (): Promise<ChildProcess> => {
    const file = join(tier.state, 'operator.json')
    const listen = { host: '127.0.0.1', health: 0, api: 0 }
    // Each operator has its own lease, so that it need not wait for the lease of an earlier one to expire.
    const lease = `lease-${children.length}`
    const config = { namespace: NAMESPACE, lease, listen, nodes: { image: 'node:1' }, runner: testRunner }
    writeFileSync(file, JSON.stringify({ ...config, operator: { pod: { app: 'operator' } } }))
    const child = run('operator', ['--config', file])
    let log = ''
    await new Promise<void>((resolve, reject) => {
      child.once('exit', () => reject(new Error(`the operator has ended: ${log}`)))
      child.stdout!.on('data', text => {
        log = (log + text).slice(-4_000)
        if (log.includes('"leading"')) resolve()
      })
    })
    return child
  }
  const create: SizeGround['create'] = async (kind, name, spec) => {
    const object = { apiVersion: API_VERSION, kind: kind.kind, metadata: { namespace: NAMESPACE, name }, spec }
    await writer.create(kind, object, never)
  }
  try {
    await writer.create(
      resources.namespaces,
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
      never,
    )
    await kubelet.start()
    return await use({
      api,
      kubelet,
      folder: tier.state,
      create,
      remove: (kind, name) => writer.delete(kind, { namespace: NAMESPACE, name }, {}, never),
      run,
      startOperator,
    })
  } finally {
    for (const child of children) child.kill('SIGKILL')
    await kubelet.close()
    api.close()
    await tier.down()
  }
}

export const hasExited = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null

export async function stopOperator(child: ChildProcess): Promise<void> {
  if (hasExited(child)) return
  child.kill('SIGKILL')
  await once(child, 'exit')
}
