// Adds the user's checks to a verdict, and makes the object that the user gets.
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { type Finding, MAX_EVIDENCE } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { recordTexts } from '../../chaos/journal/record-pieces.ts'
import { TrellisError } from './error.ts'
import { type HostProcess, withHost } from './host-process.ts'
import type { JudgedRun } from './protocol.ts'
import type { JudgeOptions, OwnCheck, RunVerdict, VerdictFiles } from './types.ts'

/** Runs the checks one after the other, and judges the run again with their findings. */
export async function withChecks(host: HostProcess, run: JudgedRun, options: JudgeOptions): Promise<RunVerdict> {
  const { record } = run
  const own: Finding[] = []
  if (record)
    for (const [title, check] of Object.entries(options.checks ?? {})) {
      const outcome = await runCheck(check, structuredClone(record))
      const cause = outcome.passed ? {} : ({ cause: outcome.passed === false ? 'promise' : 'failed-command' } as const)
      own.push({
        id: `own-${own.length + 1}`,
        group: 'limits',
        title,
        limit: '',
        ...cause,
        figures: {},
        evidence: [],
        ...outcome,
      })
    }
  let judged = run
  if (record && own.length > 0) {
    const request = { record, own, earlier: run.verdict, folder: run.folder }
    judged = { ...run, ...(await host.call('judge', request, options.signal)) }
  }
  // These properties are not enumerable, so that a verdict can be printed and compared without megabytes of samples.
  return Object.defineProperties(judged.verdict, {
    record: { get: () => record ?? refuseRecord(judged) },
    folder: { value: judged.folder },
    toString: { value: () => judged.text },
    save: { value: (files: VerdictFiles) => save(judged, files) },
  }) as RunVerdict
}

function refuseRecord({ verdict }: JudgedRun): never {
  throw new TrellisError('not-found', `the run left no record: ${verdict.reason}`)
}

async function runCheck(
  check: OwnCheck,
  record: RunRecord,
): Promise<Pick<Finding, 'passed' | 'value'> & Partial<Finding>> {
  try {
    const result = await check(record)
    if (typeof result === 'boolean') return { passed: result, value: result ? 'holds' : 'does not hold' }
    if (typeof result?.passed !== 'boolean' && result?.passed !== null)
      return { passed: null, value: 'the check returned neither a boolean nor `{ passed, value }`' }
    const { passed, value = '', evidence = [] } = result
    return { passed, value: String(value), evidence: evidence.slice(0, MAX_EVIDENCE).map(String) }
  } catch (error) {
    return { passed: null, value: `the check threw ${error}` }
  }
}

/** Writes the requested files. The reports need a new host process, because that of the run may have ended. */
async function save({ record, verdict, folder, yaml }: JudgedRun, files: VerdictFiles): Promise<void> {
  if (files.experiment !== undefined && yaml === undefined)
    throw new TrellisError('refused', 'a record that is judged again has no experiment file; save it after the run')
  const needsHost = files.report !== undefined || files.junit !== undefined
  const reports = needsHost ? await withHost(host => host.call('reports', { record, verdict, folder })) : undefined
  const toDocument = (whole: RunRecord): string => `${JSON.stringify(whole)}\n`
  const texts = { ...reports, record: record && recordTexts(record, toDocument), experiment: yaml }
  for (const kind of ['report', 'junit', 'record', 'experiment'] as const) {
    const file = files[kind]
    const text = texts[kind]
    if (file === undefined || text === undefined) continue
    try {
      await mkdir(dirname(file), { recursive: true })
      await writeFile(file, text)
    } catch (error) {
      throw new TrellisError('refused', `${file} cannot be written: ${(error as Error).message}; name another path`)
    }
  }
}
