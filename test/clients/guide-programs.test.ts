// The guides whose first examples install programs from npm: two indexers and a relayer. Their lines run as they are printed.
// @module-tag full
// @module-tag judging
import { cpSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'
import { expectResult } from '../support/overload.ts'
import { exampled } from './cosmos.ts'
import { hasClient } from './testnet.ts'

const patiently = { timeout: 900_000 }

/** Runs the lines in a folder with a copy of the examples, and returns their verdicts, which must have these results. */
async function expectVerdicts(lines: readonly string[], ...results: ('passed' | 'failed')[]): Promise<Verdict[]> {
  const cli = commandLine({ ...realNodes, npm_config_prefer_offline: 'true', npm_config_audit: 'false' })
  onTestFinished(cli.remove)
  const filter = (path: string) => basename(path) !== 'node_modules'
  cpSync(join(packageFolder(), 'examples'), join(cli.folder, 'examples'), { recursive: true, filter })
  const verdicts: Verdict[] = []
  for (const line of lines) {
    const isRun = line.startsWith('trellis chaos run ')
    const { code, stdout, stderr } = await cli.shell(isRun ? `${line} -o json` : line).ended
    if (isRun) {
      expect(stdout, stderr).toContain('"result"')
      const verdict: Verdict = JSON.parse(stdout)
      expectResult(verdict, results[verdicts.length]!)
      verdicts.push(verdict)
    } else expect(code, `${line}: ${stderr}`).toBe(0)
  }
  expect(verdicts).toHaveLength(results.length)
  return verdicts
}

test.skipIf(!(await hasClient('geth')))(
  'Ponder passes a reorg, and a listener of ethers keeps the events of reverted blocks',
  patiently,
  async () => {
    const [ponder, ethers] = await expectVerdicts(exampleOf('docs/guides/services.md').commands(), 'passed', 'failed')
    expect(findingIn(ponder!, 'service-indexer').value).toContain('its data agreed')
    expect(findingIn(ethers!, 'service-indexer').value).toContain('only the service has')
    expect(ethers!.findings.filter(({ passed }) => passed === false).map(({ id }) => id)).toEqual(['service-indexer'])
  },
)

test.skipIf(!(await exampled()))('IBC delivers or refunds every transfer after a halt', patiently, async () => {
  const [verdict] = await expectVerdicts(exampleOf('docs/guides/several-chains.md').commands(), 'passed')
  expect(verdict!.reason).toContain('refunded')
})
