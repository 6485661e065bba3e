// Applies the experiments of a test case to one of its testnets, and waits until their faults are in force or until
// they end.

import { type ExperimentStatus, endPhases } from '../../api/cluster/status.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { EXPERIMENT_LABEL } from '../../operator/chaos/names.ts'
import { experiments, type StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { type Pod, resources } from '../../operator/runtime/resource.ts'
import { connect } from '../../sdk/cluster/connect.ts'
import { fetchRecord } from '../../sdk/cluster/experiments/record.ts'
import { throwIfOverloaded } from '../support/overload.ts'
import { type Changes, change, create, get, list, remove } from './cluster-api.ts'
import type { RunningTestnet } from './testnets.ts'
import { given } from './under-test.ts'

const isOver = ({ phase }: ExperimentStatus): boolean => endPhases.some(end => end === phase)

export class Experiments {
  readonly #testnet: RunningTestnet

  constructor(testnet: RunningTestnet) {
    this.#testnet = testnet
  }

  /** Applies the experiment, after it has removed whatever an earlier attempt has left. */
  async apply(name: string, spec: Changes): Promise<void> {
    const { apiVersion, kind } = experiments
    const metadata = { namespace: this.#testnet.namespace, name }
    await remove(experiments, metadata)
    await this.#testnet.until(`the earlier ${name} is gone`, 60_000, async () => !(await get(experiments, metadata)))
    const whole = { testnet: this.#testnet.name, ...spec }
    await create(experiments, { apiVersion, kind, metadata, spec: whole } as StoredExperiment)
  }

  async status(name: string): Promise<ExperimentStatus> {
    return (await get(experiments, { namespace: this.#testnet.namespace, name }))?.status ?? {}
  }

  async abort(name: string): Promise<void> {
    await change(experiments, { namespace: this.#testnet.namespace, name }, { spec: { abort: true } })
  }

  /** Waits until every fault is in force at all its targets. @throws Error if the experiment ends before that */
  async untilInForce(name: string, withinMs = 150_000): Promise<void> {
    await this.#testnet.until(`the faults of ${name} are in force`, withinMs, async () => {
      const now = await this.status(name)
      if (isOver(now)) throw new Error(`it ended before its faults: ${JSON.stringify(now)}`)
      return now.phase === 'Injecting' && now.faults?.every(({ injected, targets }) => injected === targets)
    })
  }

  /** @throws Error after which the test is repeated, if only an overloaded machine made the run inconclusive */
  async untilOver(name: string, withinMs = 180_000): Promise<ExperimentStatus> {
    const over = await this.#testnet.until(`${name} is over`, withinMs, async () => {
      const now = await this.status(name)
      return isOver(now) && now
    })
    if (over.phase === 'Inconclusive' && over.record) throwIfOverloaded(judge(await this.record(name)))
    return over
  }

  /** Runs an experiment whose result does not matter, and returns its record. @throws Error with its status when it has none */
  async untilRecorded(name: string, spec: Changes): Promise<RunRecord> {
    await this.apply(name, spec)
    const over = await this.#testnet.until(`${name} is over`, 300_000, async () => {
      const now = await this.status(name)
      return isOver(now) && now
    })
    const record = over.record === undefined ? undefined : await this.record(name)
    if (!record?.windows.length) throw new Error(`${name} injected no fault: ${JSON.stringify(over)}`)
    return record
  }

  /** Returns the record that the experiment's runner has stored. @throws Error if there is none */
  async record(name: string): Promise<RunRecord> {
    const { namespace } = this.#testnet
    const cluster = connect({ kubeconfig: given.kubeconfig, namespace }, 'trellis', {})
    const stored = { metadata: { namespace, name }, status: await this.status(name) }
    const found = await fetchRecord(cluster, stored, AbortSignal.timeout(120_000)).finally(() => cluster.close())
    if ('none' in found) throw new Error(`${name} has no record: ${found.none}`)
    if (!found.record) throw new Error(`${name} is a soak, which has no record of its own`)
    return found.record
  }

  /** Returns the pods of the experiment's runners, in any phase. */
  async runners(name: string): Promise<Pod[]> {
    return await list(resources.pods, this.#testnet.namespace, `${EXPERIMENT_LABEL}=${name}`)
  }
}
