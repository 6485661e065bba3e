// Reads epochs and forks for `trellis init`, from the chain config of an Ethereum client or the spec of a beacon node.

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { tryParseJson } from '../../foundation/json/json.ts'
import {
  type CalendarStudy,
  type CalendarTerms,
  calendarPath,
  calendarTime,
  type FoundSetting,
  periodInTime,
} from '../observer/study/calendar-study.ts'
import { beaconRequests, decimal, withData } from './beacon-requests.ts'
import { EthereumRpc, ethereumBlock, ethereumNumber, unlessRefused } from './rpc.ts'

/**
 * A genesis that is younger than this is assumed to be made anew at each start of the user's project. The times of its
 * forks then change with each start, so they are left out.
 */
const FRESH_GENESIS_MS = 3_600_000
/** The sections of a chain config that have an epoch. */
const ENGINES = ['clique', 'qbft', 'ibft2', 'ibft', 'istanbul']

const configSchema = z.record(z.string(), z.unknown())
type ChainConfig = z.infer<typeof configSchema>
const genesisSchema = z.object({ config: configSchema })
/** GoQuorum lists the config under the name of its consensus. */
const nodeInfoSchema = z.object({ protocols: z.record(z.string(), genesisSchema.optional().catch(undefined)) })

/** Only the forks after this point are listed. With a `time` of Infinity, forks at a time are left out. */
interface Present {
  readonly height: number
  /** The time in milliseconds since 1970. */
  readonly time: number
}

/** Returns the epoch of a chain config and its forks after `present`, by their paths below `spec.chain`. */
function entriesIn(config: ChainConfig, present: Present): [string, object][] {
  const [epoch] = ENGINES.flatMap(engine => Object.entries(configSchema.safeParse(config[engine]).data ?? {})).filter(
    ([field]) => /^epoch(length)?$/i.test(field),
  )
  const forks = Object.entries(config).flatMap(([field, value]): [string, object][] => {
    const [, name, unit] = /^(.+)(Block|Time)$/.exec(field) ?? []
    if (!name || typeof value !== 'number') return []
    if (unit === 'Block') return value > present.height ? [[calendarPath(name), { at: value }]] : []
    return value * 1_000 > present.time ? [[calendarPath(name), { at: calendarTime(value * 1_000) }]] : []
  })
  return epoch ? [['calendar.epoch', { every: Number(epoch[1]) }], ...forks] : forks
}

/** Returns the configs of the genesis files that have this chain's id. */
const configsIn = ({ files }: CalendarTerms, chainId: number | undefined) =>
  [...files()].flatMap(({ path, text }) => {
    const config = text.includes('"config"') ? genesisSchema.safeParse(tryParseJson(text)).data?.config : undefined
    return config && Number(config.chainId) === chainId ? { config, evidence: `${path} says so` } : []
  })

export const ethereumCalendar: CalendarStudy = async (node, terms) => {
  const rpc = new EthereumRpc(node)
  const blockAt = (tag: string) => unlessRefused(rpc.ask(ethereumBlock.nullable(), 'eth_getBlockByNumber', tag, false))
  const [genesis, head] = await Promise.all([blockAt('0x0'), blockAt('latest')])
  const isGenesisFresh = Date.now() - 1_000 * (genesis?.timestamp ?? 0) < FRESH_GENESIS_MS
  const present = terms.startsAnew
    ? { height: 0, time: isGenesisFresh ? Infinity : Date.now() }
    : { height: head?.number ?? 0, time: Date.now() }
  const info = await unlessRefused(rpc.ask(z.unknown(), 'admin_nodeInfo'))
  const served = Object.values(nodeInfoSchema.safeParse(info).data?.protocols ?? {}).find(Boolean)
  const [first, ...others] = served
    ? [{ ...served, evidence: 'the chain config of the node says so' }]
    : configsIn(terms, await unlessRefused(rpc.ask(ethereumNumber, 'eth_chainId')))
  if (!first) return []
  // A project may have a genesis for each kind of consensus, and only what all of them say is certain.
  const isShared = (entry: [string, object]): boolean =>
    others.every(({ config }) => entriesIn(config, present).some(other => isDeepStrictEqual(other, entry)))
  return entriesIn(first.config, present)
    .filter(isShared)
    .map(([path, value]) => ({ path, value, evidence: first.evidence }))
}

const beaconGenesisSchema = withData(z.object({ genesis_time: decimal }))

/**
 * Reads the calendar of a beacon chain. Epochs and forks are given as times, because heights do not count empty slots.
 */
export const beaconCalendar: CalendarStudy = async ({ client }, { startsAnew }) => {
  const ask = beaconRequests(client)
  const { data: spec } = await ask(withData(configSchema), 'v1/config/spec')
  const start = 1_000 * (await ask(beaconGenesisSchema, 'v1/beacon/genesis')).data.genesis_time
  const epochMs = Number(spec.SLOTS_PER_EPOCH) * Number(spec.SLOT_DURATION_MS ?? 1_000 * Number(spec.SECONDS_PER_SLOT))
  const found = (path: string, value: object): FoundSetting => ({
    path,
    value,
    evidence: 'the spec of the node says so',
  })
  const epoch = found('calendar.epoch', periodInTime(epochMs, startsAnew ? undefined : start))
  const forks = Object.entries(startsAnew ? {} : spec).flatMap(([field, value]) => {
    const name = /^(.+)_FORK_EPOCH$/.exec(field)?.[1]
    const time = start + Number(value) * epochMs
    return name && time > Date.now() ? found(calendarPath(name), { at: calendarTime(time) }) : []
  })
  return [epoch, ...forks]
}
