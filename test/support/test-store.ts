// A store of results in this process, with a real API server behind it, and the tokens that a kubelet would give its writers.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { checkStoredExperiment, documentOf, type StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { type ResultStoreConfig, resultStoreConfigSchema } from '../../operator/results/config.ts'
import { folderBackend } from '../../operator/results/folder-backend.ts'
import { resultAudience, resultIdOf } from '../../operator/results/protocol.ts'
import { serveResults } from '../../operator/results/server.ts'
import type { EvidenceReceipt } from '../../operator/runner/reporting/evidence.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import { Log } from '../../runtime/observe/log.ts'
import { connect } from '../../sdk/cluster/connect.ts'
import { podLogsOfRun } from '../../sdk/cluster/pod-logs.ts'
import type { ResultPlace } from '../../sdk/jobs/result-writer.ts'
import { jobEvidence } from '../../sdk/jobs/runner/evidence.ts'
import { alwaysLeader, never } from './api-server.ts'

export interface TestStore {
  readonly port: number
  /** Returns the place of a result, with a token for it. */
  placeOf(namespace: string, id: string): Promise<Required<ResultPlace>>
  /** Does what a runner does after its verdict. `over` has the final status. */
  keepRun(over: StoredExperiment, record: RunRecord): Promise<EvidenceReceipt>
  close(): void
}

/** Starts the store. `kubeconfig` is the path of an administrator's kubeconfig. */
export async function startTestStore(kubeconfig: string, more: Partial<ResultStoreConfig> = {}): Promise<TestStore> {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-store-'))
  const cluster = connect({ kubeconfig }, 'trellis', {})
  const { api } = cluster
  const config = resultStoreConfigSchema.parse({
    service: 'system/results',
    host: '127.0.0.1',
    port: 0,
    keptIn: 'volume',
    folder,
    retentionDays: 1,
    size: '64Mi',
    ...more,
  })
  const closed = new AbortController()
  const backend = await folderBackend(folder)
  const { port } = await serveResults({
    config,
    backend,
    api,
    log: new Log({ write: () => {} }),
    signal: closed.signal,
  })
  const placeOf: TestStore['placeOf'] = async (namespace, id) => {
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace, name: 'writer' } }
    await new Writer(api, alwaysLeader).apply(resources.serviceAccounts, account, never)
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/writer/token`
    const { status } = await api.send({
      method: 'POST',
      path,
      body: { spec: { audiences: [resultAudience(id)] } },
      signal: never,
    })
    const tokenFile = join(folder, `${namespace}-${id}`)
    writeFileSync(tokenFile, (status as { token: string }).token)
    return { url: `http://127.0.0.1:${port}`, namespace, id, tokenFile, patienceMs: 0 }
  }
  return {
    port,
    placeOf,
    async keepRun(over, record) {
      const { name, namespace = '', creationTimestamp = '', uid = '' } = over.metadata
      const experiment = documentOf(checkStoredExperiment(over).valid!)
      const stored = await api.get(testnets, { namespace, name: experiment.spec.testnet }, never)
      const run = {
        testnet: testnetDocument(checkStored(stored).valid!),
        experiment,
        secrets: [],
      }
      const place = await placeOf(namespace, resultIdOf(name, creationTimestamp, uid))
      const evidence = jobEvidence(place, (...args) => podLogsOfRun(cluster.withNamespaceOf(over), ...args))
      await evidence.open(run).conclude({ record }, over, never)
      return await evidence.store(over, never)
    },
    close: () => {
      closed.abort()
      cluster.close()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
