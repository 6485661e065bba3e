// Rules that keep the calendar of a Testnet and the settings of its clients from disagreeing.
// A preset knows the periods and forks of its client, such as the length of an epoch, and the setting that controls
// each. Trellis derives those settings from `chain.calendar`.

import { placeholdersIn } from '../../client/placeholders.ts'
import type { RuleViolation } from '../../parsing/errors.ts'
import { measurePeriod, type PresetPeriod, presetPeriods } from '../../testnet/preset-calendar.ts'
import type { Testnet } from '../../testnet/testnet.ts'

type Spec = Testnet['spec']

const CALENDAR = ['spec', 'chain', 'calendar']
const unitWords = {
  at: { blocks: 'a height', ms: 'a time' },
  every: { blocks: 'a number of blocks', ms: 'a duration' },
  lasts: { blocks: 'a number of blocks', ms: 'a duration' },
}

/** Checks that the preset can configure its client as `chain.calendar` says, and that the file sets no other value. */
export function checkPresetCalendar({ spec }: Testnet): RuleViolation[] {
  const periods = presetPeriods(spec)
  const ofEntries = periods.flatMap(period => checkEntry(period, spec) ?? [])
  return [
    ...checkShortPeriods(periods, spec),
    ...(ofEntries.length > 0 ? ofEntries : checkForkOrder(periods)),
    ...checkRepeatedOptions(spec),
  ]
}

/**
 * Refuses `periods: short` if the preset has no short periods. A preset file that has some has already removed the
 * field when it was resolved.
 */
function checkShortPeriods(periods: readonly PresetPeriod[], { chain }: Spec): RuleViolation[] {
  if (chain.periods !== 'short' || periods.some(({ short }) => short !== undefined)) return []
  const fix = 'remove it; for a client of your own, write its periods in `chain.calendar`'
  return [{ path: ['spec', 'chain', 'periods'], message: 'the preset has no short periods', fix }]
}

/**
 * Checks the entry of `chain.calendar` for one period of the preset. The entry must use the field that the preset
 * knows, have a value that the client's setting accepts, and agree with what the Testnet sets in the client directly.
 */
function checkEntry(period: PresetPeriod, { chain }: Spec): RuleViolation | undefined {
  const { name, field, setting, set, byDefault, imposed } = period
  const { wait: _, ...written } = chain.calendar?.[name] ?? {}
  const fields = Object.keys(written)
  if (fields.length === 0 || (!setting && byDefault === undefined)) return undefined
  const other = fields.find(each => each !== field)
  if (other) {
    const message = `does not apply, because the preset knows \`${name}\` by \`${field}\` alone`
    return { path: [...CALENDAR, name, other], atKey: true, message, fix: `write \`${field}\`, or choose another name` }
  }
  const refusal = (message: string, fix: string) => ({ path: [...CALENDAR, name, field], message, fix })
  const value = measurePeriod(period, imposed)
  const differs = (each: PresetPeriod['imposed']): boolean => {
    const measured = measurePeriod(period, each)
    return measured?.unit !== value?.unit || measured?.amount !== value?.amount
  }
  if (!setting)
    return differs(byDefault) ? refusal(`is fixed at ${byDefault} in the client`, 'remove the entry') : undefined
  if (!value) return undefined
  if (!setting.units.includes(value.unit)) {
    const wanted = setting.units.map(unit => unitWords[field][unit]).join(' or ')
    return refusal(`is ${unitWords[field][value.unit]}, which \`${setting.name}\` cannot be`, `write ${wanted}`)
  }
  if (value.amount < (measurePeriod(period, setting.least)?.amount ?? 0))
    return refusal(`is too low for \`${setting.name}\``, `write at least ${setting.least}`)
  const conflicting = set.find(differs)
  if (conflicting === undefined) return undefined
  const what = conflicting
    ? `sets \`${setting.name}\` to ${conflicting}`
    : `turns \`${setting.name}\` off, or replaces ${setting.file}`
  return refusal(`is ${imposed}, but this file also ${what}`, 'remove one of the two: Trellis derives the other')
}

/** Checks that the forks come in the order of the preset, and are all heights or all times. */
function checkForkOrder(periods: readonly PresetPeriod[]): RuleViolation[] {
  const forks = periods.flatMap(period => {
    const value = period.field === 'at' && measurePeriod(period, period.imposed ?? period.set[0])
    return value ? { ...value, name: period.name, at: period.imposed ?? period.set[0] } : []
  })
  return forks.flatMap(({ name, unit, amount }, index) => {
    const before = forks[index - 1]
    if (!before || (before.unit === unit && before.amount <= amount)) return []
    return {
      path: [...CALENDAR, name],
      message: `must come after \`${before.name}\`, which is at ${before.at}`,
      fix: 'write heights for all forks or times for all, in their order',
    }
  })
}

/** Returns each option with its value, whether that follows an `=` or is the next word. */
const optionsIn = (words: readonly string[]) =>
  words.flatMap((word, index) => {
    const [, option, value = words[index + 1] ?? ''] = /^(--?[^=]+)(?:=(.*))?$/.exec(word) ?? []
    return option ? { option, value } : []
  })

/**
 * Refuses an option in `args` that the calendar sets too. Programs take the last value of an option, so it would
 * replace the one from the calendar.
 */
function checkRepeatedOptions({ groups }: Spec): RuleViolation[] {
  return groups.flatMap(({ client }, index) => {
    const options = optionsIn([...(client?.exec?.command ?? []), ...(client?.args ?? [])])
    return options.flatMap(({ option, value }, at) => {
      const entry = placeholdersIn(value).find(name => name.startsWith('calendar.'))
      if (!entry || !options.slice(at + 1).some(later => later.option === option && /^\d/.test(later.value))) return []
      return {
        path: ['spec', 'groups', index, 'client', 'args'],
        message: `sets ${option} a second time, although that gets its value from the calendar`,
        fix: `remove it, and write the value in \`chain.${entry}\``,
      }
    })
  })
}
