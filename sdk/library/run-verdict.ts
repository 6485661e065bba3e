// Adds the user's checks to a verdict, and makes the object that the user gets.
import { resolve } from 'node:path'
import { type Finding, MAX_EVIDENCE } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { recordTexts } from '../../chaos/journal/record-pieces.ts'
import { appendToStream, isStream, packedFor } from '../output-stream.ts'
import { TrellisError } from './error.ts'
import { type HostProcess, withHost } from './host-process.ts'
import type { JudgedRun, LibraryOutput } from './protocol.ts'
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

/**
 * Writes the requested files with a new host process, because that of the run may have ended. This process writes only
 * to streams, because the host has other descriptors.
 */
async function save({ record, verdict, folder, yaml, input }: JudgedRun, files: VerdictFiles): Promise<void> {
  if (files.experiment !== undefined && yaml === undefined)
    throw new TrellisError('refused', 'a record that is judged again has no experiment file; save it after the run')
  await withHost(async host => {
    const needsReports = files.report !== undefined || files.junit !== undefined
    const reports = needsReports ? await host.call('reports', { record, verdict, folder }) : undefined
    const texts = { ...reports, experiment: yaml, record: undefined }
    const wanted = (['report', 'junit', 'record', 'experiment'] as const).flatMap(kind => {
      const file = files[kind]
      const content = kind === 'record' ? record : texts[kind]
      return file === undefined || content === undefined ? [] : { kind, file: resolve(file), text: texts[kind] }
    })
    const outputs = wanted.filter(({ file }) => !isStream(file))
    await host.call('writeOutputs', { outputs, input, ...(files.record !== undefined && { record }) })
    for (const output of wanted) if (!outputs.includes(output)) saveToStream(output, record)
  })
}

function saveToStream({ file, text = '' }: LibraryOutput, record: RunRecord | undefined): void {
  try {
    const toDocument = (whole: RunRecord): string => `${JSON.stringify(whole)}\n`
    appendToStream(file, text === '' && record ? packedFor(file, recordTexts(record, toDocument)) : [text])
  } catch (error) {
    throw new TrellisError('refused', `${file} cannot be written: ${(error as Error).message}; name another path`)
  }
}
