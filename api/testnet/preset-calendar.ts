// Joins the calendar of a Testnet with the periods of its preset, so that the two cannot disagree. An entry of the
// calendar sets the client's setting, and a setting in the file becomes an entry (ADR 21). The code is pure.
// The *calendar* lists a chain's periods and forks, such as the length of an epoch. A *preset* knows which setting of
// its client controls each of them.

import { describePeriods } from '../../clients/families/specs.ts'
import type { PeriodContext, PeriodSpec, PeriodValue } from '../../clients/spec/periods.ts'
import { fillFirst, placeholdersIn } from '../client/placeholders.ts'
import { valueAt } from '../parsing/explain.ts'
import { calendarSchema, resolveCalendar, type WrittenCalendar } from './calendar.ts'
import { type ConfigLayer, mergeLayers } from './config-layers.ts'
import type { ClientSettings } from './protocols.ts'
import { type Testnet, USUAL_GENESIS_TIME } from './testnet.ts'

/** A spec, with or without its defaults. */
export interface PeriodsSpec {
  readonly chain?:
    | (Pick<Testnet['spec']['chain'], 'protocol' | 'execution' | 'periods' | 'calendar'> & {
        readonly genesis?: { readonly time?: string | undefined } | undefined
      })
    | undefined
  readonly groups: readonly { readonly sync?: string | undefined; readonly client?: unknown }[]
}

/** The value of a setting that is turned off, or that Trellis cannot read. */
const NONE = 0

/** A period of the preset, with what the Testnet says about it. */
export interface PresetPeriod extends PeriodSpec {
  readonly name: string
  /** The values that the groups give its setting. */
  readonly set: readonly PeriodValue[]
  /** The value of the period if neither the groups nor the calendar set it. */
  readonly byDefault: PeriodValue | undefined
  /** The value that Trellis gives its setting. */
  readonly imposed: PeriodValue | undefined
}

/** Returns the periods and forks that the testnet's preset knows, each with what the Testnet says about it. */
export function presetPeriods({ chain = {}, groups }: PeriodsSpec): PresetPeriod[] {
  const hasStateSync = groups.some(({ sync }) => sync === 'snapshot')
  const contexts = groups.map(({ client }): PeriodContext => ({ chain, client, hasStateSync }))
  return Object.entries(describePeriods(chain)).map(([name, period]) => {
    const set = contexts.flatMap(context => readSetting(period, context) ?? [])
    const usual = contexts.map(context => period.usual?.(context))
    const short = chain.periods === 'short' && set.length === 0 ? period.short : undefined
    return {
      ...period,
      name,
      set,
      byDefault: usual.includes(undefined) ? undefined : usual[0],
      imposed: chain.calendar?.[name] ? chain.calendar[name][period.field] : short,
    }
  })
}

/**
 * Returns the value that a group gives the setting. If the group replaces the whole text of the setting's file, every
 * change of Trellis is lost, so the setting counts as turned off.
 */
function readSetting({ setting }: PeriodSpec, context: PeriodContext): PeriodValue | undefined {
  const isReplaced = setting && typeof valueAt(context.client, ['files', setting.file]) === 'string'
  return setting?.read(context) ?? (isReplaced ? NONE : undefined)
}

/** Returns the value in blocks or milliseconds. Returns undefined if no calendar can have it. */
export function measurePeriod({ field }: Pick<PeriodSpec, 'field'>, value: PeriodValue | undefined) {
  const [entry] = resolveCalendar(calendarSchema.safeParse({ period: { [field]: value } }).data)
  const amount = entry?.[field]
  return entry && amount !== undefined ? { unit: entry.unit, amount } : undefined
}

/**
 * Returns one value for the calendar from the values that the groups have set. For a period or a fork, that is the
 * smallest. For a wait or a window (`lasts`), it is the largest, or undefined unless all groups have one.
 */
function valueOfAll(period: PresetPeriod, groups: number): PeriodValue | undefined {
  const amountOf = (value: PeriodValue): number => measurePeriod(period, value)?.amount ?? NONE
  const values = period.set.filter(value => amountOf(value) !== NONE).sort((a, b) => amountOf(a) - amountOf(b))
  if (period.field !== 'lasts') return values[0]
  return values.length === groups ? values.at(-1) : undefined
}

/** Returns the whole calendar of a chain: what its file writes, and what follows from its preset and its settings. */
export function calendarOf(spec: PeriodsSpec): WrittenCalendar {
  const ofPreset = presetPeriods(spec).flatMap(period => {
    const { name, field, set, byDefault, imposed } = period
    const chosen = imposed ?? valueOfAll(period, spec.groups.length)
    if (chosen !== undefined) return [[name, { [field]: chosen }]]
    if (byDefault === undefined || set.length === spec.groups.length) return []
    return [[name, { [field]: byDefault, ...(field !== 'lasts' && { wait: false }) }]]
  })
  return { ...Object.fromEntries(ofPreset), ...spec.chain?.calendar }
}

/** Returns the changes of `spec.chain` and of `client.files` that give the clients the periods of the calendar. */
function imposedSettings(spec: PeriodsSpec): Record<'chain' | 'files', ConfigLayer[]> {
  const { calendar, periods, genesis } = spec.chain ?? {}
  const genesisTime = Date.parse(genesis?.time ?? USUAL_GENESIS_TIME)
  const changes = (calendar || periods ? presetPeriods(spec) : []).flatMap(period => {
    const { setting, imposed } = period
    const value = measurePeriod(period, imposed)
    return setting && value ? { path: setting.file, ...setting.write(value.amount, value.unit, genesisTime) } : []
  })
  return {
    chain: changes.flatMap(({ chain }) => (chain ? [chain] : [])),
    files: changes.flatMap(({ path, file }) => (file ? { [path]: file } : [])),
  }
}

/** Returns `spec.chain` with the settings that its calendar implies. */
export const chainWithPeriods = (spec: Testnet['spec']): Testnet['spec']['chain'] =>
  mergeLayers(...imposedSettings(spec).chain, spec.chain) as Testnet['spec']['chain']

/** Returns the `client` of a group with the settings that the calendar implies. */
export function clientWithPeriods<Client>(spec: PeriodsSpec, client: Client): Client {
  const { files } = imposedSettings(spec)
  if (files.length === 0) return client
  // A file may write only the name of a preset.
  const own = typeof client === 'object' ? (client as ConfigLayer) : {}
  return mergeLayers({ files: mergeLayers(...files) }, own) as Client
}

/**
 * Returns the value of each `{calendar.NAME}`. It is a number of blocks, a height, a duration in seconds, or a time in
 * seconds since 1970.
 */
export const calendarPlaceholders = (spec: PeriodsSpec): Record<string, string> =>
  Object.fromEntries(
    resolveCalendar(calendarOf(spec)).map(({ name, unit, every, lasts, at = 0 }) => [
      `calendar.${name}`,
      String((every ?? lasts ?? at) / (unit === 'ms' ? 1_000 : 1)),
    ]),
  )

/** Returns the `client` of a group with the settings that the calendar implies, and `{calendar.NAME}` filled in. */
export function clientWithCalendar(spec: PeriodsSpec, client: ClientSettings): ClientSettings {
  const settings = clientWithPeriods(spec, client)
  const namesEntries = placeholdersIn(client).some(name => name.startsWith('calendar.'))
  return namesEntries ? fillFirst(settings, calendarPlaceholders(spec)) : settings
}
