// Runs one partition of stub nodes with the checkout's own runner. The benchmark starts that runner itself, in place of
// the Job's pod.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { testnetDocument } from '../../../api/testnet/testnet.ts'
import { nodeOfPod, testnetObject } from '../../../operator/build/names.ts'
import { EXPERIMENT_LABEL } from '../../../operator/chaos/names.ts'
import { experiments } from '../../../operator/chaos/stored-experiment.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { checkStored, testnets } from '../../../operator/testnet/stored-testnet.ts'
import { expand } from '../../../testnet/expand.ts'
import { until } from '../../cluster/until.ts'
import { never } from '../../support/api-server.ts'
import { hasExited, NAMESPACE, type SizeGround, stopOperator } from './ground.ts'
import { StubNodes } from './stub-nodes.ts'

export const PARTITION_SECONDS = 30
const NAME = { namespace: NAMESPACE, name: 'net' }

export interface RunnerTraffic {
  /**
   * These three fields count the runner's bytes in both directions: to the nodes' public ports, to their administration
   * ports, and to everything else.
   */
  readonly observing: number
  readonly faults: number
  readonly other: number
  readonly seconds: number
  readonly memoryMiB: number
  readonly cpuSeconds: number
  /** The phase of the experiment, with its message. A run that has not passed may have ended early or late. */
  readonly outcome: string
}

export async function partitionTraffic(ground: SizeGround, spec: object): Promise<RunnerTraffic> {
  const { api, kubelet, create, folder } = ground
  await create(testnets, NAME.name, spec)
  const stubs = new StubNodes(expand(testnetDocument(checkStored(await api.get(testnets, NAME, never)).valid!)))
  kubelet.hold = ({ metadata }) => metadata.labels?.[EXPERIMENT_LABEL] !== undefined
  // The commits differ in the ports of their pods.
  const ports = { http: 0, admin: 0 }
  kubelet.serve = ({ metadata, spec }, address) => {
    for (const { name, containerPort } of spec!.containers[0]!.ports!)
      if (name === 'http' || name === 'admin') ports[name] = containerPort
    return stubs.start(nodeOfPod(NAME.name, metadata), address, ports)
  }
  try {
    let operator = await ground.startOperator()
    const faults = [{ name: 'cut', duration: `${PARTITION_SECONDS}s`, partition: { shape: 'halves' } }]
    await create(experiments, NAME.name, { testnet: NAME.name, seed: 'size', faults })
    const stored = () => api.get(experiments, NAME, never)
    const describe = async () => JSON.stringify((await stored()).status)
    await until('the run is planned', { withinMs: 60_000, everyMs: 1_000, describe }, async () => {
      // The older operator can lose its lease while the pods are created.
      if (hasExited(operator)) operator = await ground.startOperator()
      return (await stored()).status?.plan
    })
    // The operator has done its part, and its polls would take CPU time from the runner.
    await stopOperator(operator)
    const secretFolder = join(folder, 'secret')
    mkdirSync(secretFolder)
    const { data = {} } = await api.get(resources.secrets, { ...NAME, name: testnetObject(NAME.name) }, never)
    for (const [file, value] of Object.entries(data)) writeFileSync(join(secretFolder, file), value, 'base64')

    const began = performance.now()
    const args = ['--namespace', NAMESPACE, '--experiment', NAME.name, '--secret', secretFolder]
    const runner = ground.run('runner', args, ['--import', join(import.meta.dirname, 'count-bytes.ts')])
    const lines = (await text(runner.stdout!)).trim().split('\n')
    const seconds = (performance.now() - began) / 1_000
    const { status } = await stored()
    if (!status?.endedAt) throw new Error(`the run did not end: ${lines.slice(-8).join('\n')}`)
    const { bytes, ...usage } = JSON.parse(lines.at(-1)!) as { bytes: Record<number, number> } & Pick<
      RunnerTraffic,
      'memoryMiB' | 'cpuSeconds'
    >
    const { [ports.http]: observing = 0, [ports.admin]: rows = 0, ...others } = bytes
    const other = Object.values(others).reduce((sum, each) => sum + each, 0)
    return { observing, faults: rows, other, seconds, ...usage, outcome: `${status.phase}: ${status.message}` }
  } finally {
    await stubs.stop()
  }
}
