// Collects the parts of a dump that only this machine has. It works without a supervisor, and with dead nodes.

import type { Testnet } from '../../api/testnet/testnet.ts'
import { NodeStream } from '../../chaos/target/node-stream.ts'
import { required } from '../../foundation/required.ts'
import { OutputTail } from '../../foundation/text/output-tail.ts'
import { knownSecrets } from '../../local/secrets/known.ts'
import { readSetupAccounts } from '../../local/start/setup.ts'
import { tailLog } from '../../local/state/log-file.ts'
import type { NodeRecord } from '../../local/state/record.ts'
import { ListedRuns } from '../../local/state/runs.ts'
import { controlFile, experimentFile, nodeConfigFile, readJson, supervisorLog } from '../../local/state/state-folder.ts'
import type { LocalTestnet } from '../../local/state/testnets.ts'
import type { DumpSource } from '../driver.ts'
import { localExperiments } from '../local/watched-experiments.ts'

const MAX_LOG_LINES = 5_000
/** The stream of a node's events does not end, so it is read for this long. */
const READ_EVENTS_MS = 2_000
const MAX_EVENT_CHARS = 4 * 1_024 * 1_024

export function localDumpSource({ name, folder, record }: LocalTestnet): DumpSource {
  const files: DumpSource['files'] = {
    'record.json': () => record && { ...record, testnet: undefined },
    'control.json': () => readJson(controlFile(folder)),
    'experiment.json': () => readJson(experimentFile(folder)),
    'accounts.json': () => record && readSetupAccounts(folder, required(record.nodes[0], 'the first node').name),
    'last-run.json': () => localExperiments(new ListedRuns(folder), name)[0],
    'supervisor.log': () => tailLog(supervisorLog(folder), MAX_LOG_LINES).join('\n'),
  }
  for (const node of record?.nodes ?? []) {
    files[`nodes/${node.name}/config.json`] = () => readJson(nodeConfigFile(folder, node.name))
    files[`nodes/${node.name}/events.txt`] = () => readEvents(node)
  }
  const secrets = (): string[] => (record ? knownSecrets(folder, record) : [])
  return { name, testnet: record?.testnet as Testnet | undefined, files, secrets }
}

async function readEvents({ address: { host, http } }: NodeRecord): Promise<string> {
  const tail = new OutputTail(2 * MAX_EVENT_CHARS)
  const onEvent = (event: object): void => tail.add(`${JSON.stringify(event)}\n`)
  const options = { signal: AbortSignal.timeout(READ_EVENTS_MS), history: true, onEvent }
  await new NodeStream({ statusUrl: `http://${host}:${http}` }, options).ended
  if (tail.text === '') throw new Error('the node sent no events')
  return tail.text
}
