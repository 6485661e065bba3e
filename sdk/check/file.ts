// Carries out `trellis check FILE`. It checks each Testnet of the file by itself, and then their bridges. Each trial
// starts new chains, so that one trial cannot make another fail.

import { worst } from '../../api/results/verdict.ts'
import { bridgesOf } from '../../api/testnet/several-testnets.ts'
import type { RunDriver, StepListener } from '../driver.ts'
import { numberedFile } from '../recorded-run.ts'
import { type CheckRequest, type TestnetCheck, tryBridges, tryTestnet } from './testnet.ts'

/**
 * Checks the `forms`, which are the testnets that `checkedForms` has derived from the file. It stops at a chain that
 * cannot run, because the later ones may need it.
 * @throws the same errors as `tryTestnet`
 */
export async function tryFile(
  driver: RunDriver,
  { forms, ...request }: CheckRequest & { readonly forms: readonly CheckRequest['testnet'][] },
  progress: StepListener,
  signal: AbortSignal,
): Promise<TestnetCheck> {
  const hasSeveral = forms.length > 1
  const checks: TestnetCheck[] = []
  const nextRecordFile = () =>
    request.recordFile && hasSeveral ? numberedFile(request.recordFile, checks.length + 1) : request.recordFile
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
