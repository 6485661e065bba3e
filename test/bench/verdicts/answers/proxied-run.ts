// One live run without faults, on three real nodes of which one is behind the proxy.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { API_VERSION } from '../../../../api/parsing/metadata.ts'
import type { Verdict } from '../../../../api/results/verdict.ts'
import type { RunRecord } from '../../../../chaos/journal/record.ts'
import { parseRunRecord } from '../../../../chaos/journal/record-file.ts'
import { judge } from '../../../../chaos/verdict/judge.ts'
import { clients } from '../../../../clients/families/presets.ts'
import { goProgram } from '../../../../foundation/programs/go-tool.ts'
import { commit } from '../../machine.ts'
import { progressOf, runLive } from '../live.ts'
import { testnetText } from '../schedule.ts'
import type { ProxiedClient } from './hidden-nodes.ts'
import type { ProxyPlan } from './main.ts'
import type { LogEntry, PlannedBug } from './tamperer.ts'

export const PROXIED_NODE = 'proxied-0'

const blockInterval = '1s'
const setups: Readonly<Record<ProxiedClient, { chain: object; args?: readonly string[] }>> = {
  geth: { chain: { execution: 'geth', blockInterval, finality: { checkpointInterval: 4 } } },
  cometbft: { chain: { protocol: 'cometbft', blockInterval }, args: ['--proxy_app', 'persistent_kvstore'] },
  cosmos: { chain: { protocol: 'cosmos', blockInterval } },
  btcd: { chain: { protocol: 'bitcoin', blockInterval } },
}

export interface RunSetting {
  readonly client: ProxiedClient
  /** Keeps the files of all runs. */
  readonly folder: string
  readonly stop: AbortSignal
  readonly say: (line: string) => void
}

export interface ProxiedRun {
  readonly name: string
  readonly verdict: Verdict
  readonly record: RunRecord
  /** What passed the proxy, from the start of its node. */
  readonly log: readonly (LogEntry & { readonly isInRun: boolean })[]
}

/** Writes the command of all nodes. They must share it, or Trellis might take them for different builds. */
async function writeWrapper({ client, folder, say }: RunSetting): Promise<string> {
  const found = await goProgram(clients[client].program, clients[client].module, say)
  if ('missing' in found) throw new Error(found.missing)
  const script = `#!/bin/sh
case "\${PROXY_PLAN:+proxied} $1 $2" in
  "proxied start --home" | "proxied --config"*)
    exec '${process.execPath}' '${join(import.meta.dirname, 'main.ts')}' "$PROXY_PLAN" '${found.program}' "$@"
esac
exec '${found.program}' "$@"
`
  const file = join(folder, `${client}.sh`)
  writeFileSync(file, script, { mode: 0o755 })
  return file
}

/** Makes the run, and keeps it in files whose paths begin with `stem`. @throws Error when it has no verdict */
async function runAndKeep(setting: RunSetting, stem: string, plan: ProxyPlan): Promise<void> {
  const { client, folder, stop, say } = setting
  rmSync(`${stem}.json.gz`, { force: true })
  writeFileSync(`${stem}.plan.json`, JSON.stringify(plan))
  writeFileSync(plan.log, '')

  const { chain, args } = setups[client]
  const settings = { command: await writeWrapper(setting), args }
  const groups = [
    { name: 'validator', role: 'validator', count: 2, client: settings },
    { name: 'proxied', role: 'full', client: { ...settings, env: { PROXY_PLAN: `${stem}.plan.json` } } },
  ]
  const spec = { testnet: client, faults: [], heal: { observe: '40s' } }
  const experimentFile = join(folder, `${client}.experiment.json`)
  const metadata = { name: 'answers' }
  writeFileSync(experimentFile, JSON.stringify({ apiVersion: API_VERSION, kind: 'ChaosExperiment', metadata, spec }))

  const testnet = testnetText(client, { chain, groups })
  const run = { client, experiment: metadata.name, experimentFile, testnetName: client, testnet }
  const outcome = await runLive(run, stem, commit(), stop)
  stop.throwIfAborted()
  say(`${basename(stem)}, ${progressOf(outcome!)}`)
  if (!outcome?.verdict) throw new Error(`${basename(stem)} has no verdict`)
}

/** Returns the run with these bugs, judged by this checkout. It is made only if the folder does not have it yet. */
export async function runProxied(setting: RunSetting, name: string, bugs: readonly PlannedBug[]): Promise<ProxiedRun> {
  const stem = join(setting.folder, name)
  const plan: ProxyPlan = { client: setting.client, bugs, log: `${stem}.proxy.jsonl` }
  const isKept = existsSync(`${stem}.json.gz`) && readFileSync(`${stem}.plan.json`, 'utf8') === JSON.stringify(plan)
  if (!isKept) await runAndKeep(setting, stem, plan)

  const record = parseRunRecord(gunzipSync(readFileSync(`${stem}.json.gz`)).toString('utf8'))
  const isInRun = ({ at }: LogEntry): boolean => at >= record.phases[0]!.at && at <= record.samples.at(-1)!.at
  const lines = readFileSync(plan.log, 'utf8').split('\n').slice(0, -1)
  const log = lines.map((line): LogEntry => JSON.parse(line)).map(entry => ({ ...entry, isInRun: isInRun(entry) }))
  return { name, verdict: judge(record), record, log }
}
