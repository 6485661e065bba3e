// @module-tag judging

import { globSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FollowedRun } from '../../local/state/runs.ts'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict } from './experiment.ts'
import { twoChainsFile } from './several-testnets.ts'
import { processesOf } from './testnet.ts'

test('a chain starts after the one that it uses, waits while their link is cut, and gets all deposits', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const faults = [{ name: 'cut', duration: '2s', link: { to: 'base' } }]
  const experiment = { faults, steadyState: { samples: 2 }, heal: { observe: '1s' } }
  const { reason, finding, record } = await expectVerdict(cli, 'passed', experiment, '--on', twoChainsFile(cli))
  expect(reason).toMatch(/^base and net are healthy; \d+ transfers from base to net arrived once$/)
  expect(finding('effect').value).toContain('held back on the link to base')
  expect(record.routes![0]!.readings.at(-1)).toMatchObject({ source: 'v-0', destination: 'v-0' })
  const { injectedAt, liftedAt } = record.windows[0]!
  const during = record.samples.filter(({ at }) => at > injectedAt! + 1_000 && at < liftedAt!)
  expect(new Set(during.map(({ status }) => status?.head.height)).size).toBeLessThanOrEqual(1)
  // The cut may contain only one sample. A block takes at least 200 ms, so the samples around it must show the pause too.
  const before = record.samples.findLast(({ at, status }) => status && at < injectedAt!)!
  const after = record.samples.find(({ at, status }) => status && at > liftedAt!)!
  const blocks = after.status!.head.height - before.status!.head.height
  expect(after.at - before.at - 200 * blocks).toBeGreaterThan(1_000)
  const [journal = ''] = globSync(join(cli.home, '.runs/**/journal.jsonl'))
  expect(new FollowedRun({ journal, verdict: '', experiment: 'run', pid: 0, since: 0 }).follow()?.read()).toMatchObject(
    {
      faults: [{ testnet: 'net', linkTo: 'base', state: 'over' }],
      routes: [{ from: 'base', to: 'net', arrived: Number(/\d+/.exec(reason)), pending: 0 }],
    },
  )
  expect(processesOf(cli.folder)).toEqual([])
}, 120_000)
