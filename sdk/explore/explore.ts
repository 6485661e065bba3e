// Searches for experiments that break a testnet (docs/guides/search.md).

import { randomBytes } from 'node:crypto'
import type { SearchReport } from '../../api/results/search.ts'
import { milliseconds } from '../../api/values/units.ts'
import type { StepListener } from '../driver.ts'
import type { HostInput, SearchSettings } from '../library/protocol.ts'
import { drawingFor } from './drawing.ts'
import { runSearch } from './run-search.ts'
import { exploreSettingsSchema, readResolvedSearch } from './settings.ts'
import { drawingForSeveral } from './several.ts'

/**
 * Runs a search and returns its report, even if the signal aborts.
 * @throws InputError or UsageError if the search cannot begin
 */
export async function explore(
  input: HostInput,
  options: SearchSettings,
  progress: StepListener,
  signal: AbortSignal,
): Promise<SearchReport> {
  const { settings, ...searched } = await readResolvedSearch(exploreSettingsSchema, options, input)
  if (searched.hasExperiment && settings.limits === undefined)
    progress.line('the experiment in the same file is not used; `--limits FILE` would apply its limits to every run')
  const { out = 'found', seed = randomBytes(3).toString('hex') } = settings
  const limitMs = milliseconds(settings.for ?? (settings.crashPoints ? '2h' : '10m'))
  const request = { settings: { ...settings, out }, limitMs, testnet: searched.testnet, seed }
  const drawing = (searched.testnet.others ? drawingForSeveral : drawingFor)(searched, settings, limitMs)
  return await runSearch({ ...request, ...drawing }, progress, signal)
}
