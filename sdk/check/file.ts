// Carries out `trellis check FILE`. It checks each Testnet of the file by itself, and then their bridges. Each trial
// starts new chains, so that one trial cannot make another fail.

import { worst } from '../../api/results/verdict.ts'
import { bridgesOf } from '../../api/testnet/several-testnets.ts'
import type { RunDriver, StepListener } from '../driver.ts'
import { numberedFile } from '../output-file.ts'
import { type CheckRequest, type TestnetCheck, tryBridges, tryTestnet } from './testnet.ts'

interface FileCheckRequest extends CheckRequest {
  readonly forms: readonly CheckRequest['testnet'][]
}

/** Returns the file for the record of each trial. Those of several trials are numbered. */
export function recordFilesOf({
  testnet,
  forms,
  recordFile,
}: Pick<FileCheckRequest, 'testnet' | 'forms' | 'recordFile'>): string[] {
  if (recordFile === undefined) return []
  const trials = forms.length + Number(bridgesOf(testnet).length > 0)
  return Array.from({ length: trials }, (_, index) => (trials > 1 ? numberedFile(recordFile, index + 1) : recordFile))
}

/**
 * Checks the `forms`, which are the testnets that `checkedForms` has derived from the file. It stops at a chain that
 * cannot run, because the later ones may need it.
 * @throws the same errors as `tryTestnet`
 */
export async function tryFile(
  driver: RunDriver,
  { forms, ...request }: FileCheckRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<TestnetCheck> {
  const hasSeveral = forms.length > 1
  const checks: TestnetCheck[] = []
  const recordFiles = recordFilesOf({ ...request, forms })
  const nextRecordFile = () => recordFiles[checks.length]
  for (const testnet of forms) {
    const checked = await tryTestnet(driver, { ...request, testnet, recordFile: nextRecordFile() }, progress, signal)
    const prefix = hasSeveral ? `${testnet.metadata.name}/` : ''
    checks.push({ ...checked, rows: checked.rows.map(row => ({ ...row, name: prefix + row.name })) })
    if (!checked.isComplete) return joinChecks(checks)
  }
  if (bridgesOf(request.testnet).length > 0)
    checks.push(await tryBridges(driver, { ...request, recordFile: nextRecordFile() }, progress, signal))
  return joinChecks(checks)
}

const joinChecks = (checks: readonly TestnetCheck[]): TestnetCheck => ({
  rows: checks.flatMap(({ rows }) => rows),
  result: worst(...checks.map(({ result }) => result)),
  isComplete: checks.every(({ isComplete }) => isComplete),
  log: checks.flatMap(({ log = [] }) => log),
})
