// Upgrades a record, or an entry of a journal, from version 1 to version 2. Pure.

import type { Ability, Lacks } from '../../../api/abilities.ts'
import type { StoredData } from '../../../foundation/stored-format.ts'
import { withOperations } from './canaries.ts'
import { withOneListOfChecks } from './probes.ts'

export function recordToVersion2(stored: StoredData): StoredData {
  const record = withOperations(withOneListOfChecks(stored))
  record.testnet &&= testnetToVersion2(record.testnet)
  record.others &&= record.others.map(recordToVersion2)
  dateLaunches(record)
  markUnwatchedWrites(record)
  if (record.timeLapse) {
    for (const { exits = [], usage = [] } of [record, record.services ?? {}])
      for (const measured of [...exits, ...usage]) toChainTime(measured, record.timeLapse)
    record.notes.push(`the run had a time lapse of ${record.timeLapse}, so all times are those of the chain`)
  }
  return { ...record, version: 2 }
}

export function entryToVersion2({ entry, first }: StoredData): StoredData {
  const own = entry.kind === 'other' ? entry.entry : entry
  if (own.kind === 'run') own.record = recordToVersion2(structuredClone(own.record))
  if (own.kind === 'facts' && own.facts.testnet) own.facts.testnet = testnetToVersion2(own.facts.testnet)
  if (first.timeLapse && (own.kind === 'exit' || own.kind === 'usage')) toChainTime(own[own.kind], first.timeLapse)
  return { entry, first }
}

/** Version 1 marks the kind of site. Version 2 lists the abilities that the site lacks. */
function testnetToVersion2({ isAttached, isListed, ...testnet }: StoredData): StoredData {
  const isCompose = isListed === true
  const hasOnlyUrls = testnet.nodes?.[0]?.commands !== undefined
  // These are the abilities about which the judge asks.
  const lacks: Lacks = {
    ...(!isCompose && lacking('the testnets did not share a network', 'testnetPackets')),
    ...((isCompose || isAttached) && lacking('others had made the keys and the genesis', 'members')),
    ...(isAttached && lacking('it did not start these nodes', 'supervisor', 'starts')),
    ...(hasOnlyUrls && lacking('it knew only the URLs of these nodes', 'exits', 'linkRules', 'deletePod')),
  }
  return { load: { modestRate: 0, payloadBytes: 0 }, ...testnet, lacks, ...gapsOfVersion1(testnet) }
}

/** Accepts the gaps that did not keep a run of version 1 from passing, because its release did not ask for more. */
function gapsOfVersion1({ acceptGaps = [], finality, survivesCrash }: StoredData): StoredData {
  const accepted = new Set<string>(acceptGaps)
  if (finality === 'reported') accepted.add('fork')
  if (finality === 'none' && survivesCrash === 'finalized') accepted.add('durability')
  return accepted.size > 0 ? { acceptGaps: [...accepted] } : {}
}

const lacking = (reason: string, ...abilities: Ability[]): Lacks =>
  Object.fromEntries(abilities.map(ability => [ability, { reason, fix: 'run the experiment again at another site' }]))

/** Gives each start without `launchedAt` the time at which a fault last released its node, or else its own time. */
function dateLaunches({ events = [], windows = [] }: StoredData): void {
  const hits: StoredData[] = windows.flatMap(({ hits = [] }: StoredData) => hits)
  for (const { node, event } of events) {
    if (event.kind !== 'start' || event.launchedAt !== undefined) continue
    const earlier = hits.filter(hit => hit.node === node && hit.at <= event.at)
    const releases = earlier.map(({ at, until }) => Math.min(until ?? at, event.at))
    event.launchedAt = releases.length > 0 ? Math.max(...releases) : event.at
  }
}

/** A power loss that names no `folders` says only since when the writes of its node were watched. */
function markUnwatchedWrites({ phases = [], windows = [] }: StoredData): void {
  const injectedAt = phases.find(({ phase }: StoredData) => phase === 'inject')?.at ?? 0
  for (const { lost } of windows.flatMap(({ hits = [] }: StoredData) => hits)) {
    if (lost && !lost.folders && lost.watchedSince > injectedAt) lost.ranUnwatched = true
    if (lost?.syncedOutside) lost.wroteOutside ??= lost.syncedOutside
  }
}

/**
 * In a time lapse, all moments are on the chain's clock, but an exit and a sample of usage have durations in true time.
 * The lapse made no work faster, so all CPU time beyond its share of the chain's time counts as waiting.
 */
function toChainTime(measured: StoredData, factor: number): void {
  if (measured.tookMs !== undefined) measured.tookMs *= factor
  if (measured.cpuMs !== undefined) measured.waitMs = factor * (measured.waitMs ?? 0) + (factor - 1) * measured.cpuMs
}
