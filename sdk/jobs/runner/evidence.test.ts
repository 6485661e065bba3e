import { globSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { testnetSchema } from '../../../api/testnet/testnet.ts'
import { experimentSchema } from '../../../chaos/experiment/schema.ts'
import { runWith } from '../../../test/fixtures/chaos/record-changes.ts'
import { cut, experiment } from '../../../test/fixtures/operator/chaos-worlds.ts'
import type { ResultPlace } from '../result-writer.ts'
import { jobEvidence } from './evidence.ts'

test('the secrets that a runner learns from its pods stay out of the journal and the logs', async () => {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'evidence-'))
  vi.stubEnv('TMPDIR', folder.path)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    folder.remove()
  })
  const text = 'login with tr0ub4dor'
  const record = runWith()
  const header = { apiVersion: 'trellis.dev/v1alpha1', metadata: { name: 'net' } }
  const run = jobEvidence({} as ResultPlace, async () => [{ at: 25_000, node: 'a', source: 'client', text }]).open({
    testnet: testnetSchema.parse({ ...header, kind: 'Testnet', spec: { groups: [{ name: 'm', role: 'miner' }] } }),
    experiment: experimentSchema.parse({ ...header, kind: 'ChaosExperiment', spec: { testnet: 'net', faults: [cut] } }),
    secrets: [],
  })
  const lines: string[] = []
  const journal = run.openJournal(line => lines.push(line), ['tr0ub4dor'])
  journal.append({ kind: 'run', record: { ...record, aborted: text } })
  await run.conclude({ record }, experiment('net'), new AbortController().signal)
  const logs = globSync(join(folder.path, '**/*.log')).map(file => readFileSync(file, 'utf8'))
  expect(lines.join()).toContain('login with (redacted)')
  expect(logs.join()).toContain('login with (redacted)')
})
