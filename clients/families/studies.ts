// Loads the *studies* of an API: the code with which `trellis init` asks a running chain for its consensus, its funded
// accounts, and its periods and forks.
import type { StandardApi } from '../../api/client/client-api.ts'
import type { ApiStudy } from '../observer/study/api-study.ts'
import type { CalendarStudy } from '../observer/study/calendar-study.ts'

const loaders: Readonly<Partial<Record<StandardApi, () => Promise<ApiStudy>>>> = {
  ethereum: async () => (await import('../ethereum/study.ts')).ethereumStudy,
  cometbft: async () => (await import('../cosmos/study.ts')).cosmosStudy,
}

/** Loads the study of an API. Returns undefined for an API whose reader already shows all that `init` can use. */
export const loadStudy = async (api: StandardApi): Promise<ApiStudy | undefined> => await loaders[api]?.()

const calendarLoaders: Readonly<Partial<Record<StandardApi, () => Promise<CalendarStudy>>>> = {
  ethereum: async () => (await import('../ethereum/calendar-study.ts')).ethereumCalendar,
  beacon: async () => (await import('../ethereum/calendar-study.ts')).beaconCalendar,
  cometbft: async () => (await import('../cosmos/calendar-study.ts')).cosmosCalendar,
}

/** Loads the study that reads a chain's calendar. Returns undefined for an API that shows no periods. */
export const loadCalendarStudy = async (api: StandardApi): Promise<CalendarStudy | undefined> =>
  await calendarLoaders[api]?.()
