// Reads the periods of a Cosmos SDK chain from its modules, for `trellis init`. A module that the chain lacks is
// skipped.

import { QueryClientImpl as ConsensusQueries } from 'cosmjs-types/cosmos/consensus/v1/query'
import { QueryClientImpl as EpochQueries } from 'cosmjs-types/cosmos/epochs/v1beta1/query'
import { QueryClientImpl as GovernanceQueries } from 'cosmjs-types/cosmos/gov/v1/query'
import { QueryClientImpl as SlashingQueries } from 'cosmjs-types/cosmos/slashing/v1beta1/query'
import { QueryClientImpl as StakingQueries } from 'cosmjs-types/cosmos/staking/v1beta1/query'
import { SIGNING_WINDOW } from '../../api/testnet/calendar.ts'
import { type ApiTarget, apiTargetOf } from '../observer/api-target.ts'
import {
  type CalendarStudy,
  calendarPath,
  exactDurationText,
  type FoundSetting,
  periodInTime,
} from '../observer/study/calendar-study.ts'
import { queryTransport } from './operators.ts'
import { toleratedDowntimeFor } from './spec.ts'

/** The SDK sends a decimal as the digits of a whole number, with 18 places. */
const DECIMAL_ONE = 1e18

/** Returns the milliseconds of a duration or a time of protobuf; 0 for none. */
const msOf = ({ seconds = 0n, nanos = 0 }: { seconds?: bigint; nanos?: number } = {}): number =>
  Number(seconds) * 1_000 + Math.floor(nanos / 1e6)

const lasting = (duration: Parameters<typeof msOf>[0]) => ({ lasts: exactDurationText(msOf(duration)) })

/**
 * Returns a transport that rejects an empty answer. An application without the SDK, such as CometBFT's kvstore, gives
 * that answer to every query, and protobuf would decode it as a module whose parameters are all zero.
 */
const moduleTransport = (target: ApiTarget): ReturnType<typeof queryTransport> => ({
  async request(service, method, data) {
    const answer = await queryTransport(target).request(service, method, data)
    if (answer.length === 0) throw new Error(`the answer to the query ${service}/${method} is empty`)
    return answer
  },
})

export const cosmosCalendar: CalendarStudy = async ({ client }, { startsAnew }) => {
  const transport = moduleTransport(apiTargetOf(client))
  const modules: Record<string, () => Promise<Record<string, unknown>>> = {
    async staking() {
      const { params } = await new StakingQueries(transport).Params()
      return { 'calendar.unbonding': lasting(params.unbondingTime) }
    },
    async gov() {
      // SDK 0.47 demands a type, and answers with all parameters.
      const { params } = await new GovernanceQueries(transport).Params({ paramsType: 'voting' })
      return { 'calendar.voting': lasting(params?.votingPeriod) }
    },
    async slashing() {
      const { params } = await new SlashingQueries(transport).Params()
      const signedShare = Number(new TextDecoder().decode(params.minSignedPerWindow)) / DECIMAL_ONE
      return {
        [`calendar.${SIGNING_WINDOW}`]: { lasts: Number(params.signedBlocksWindow) },
        'calendar.jail': lasting(params.downtimeJailDuration),
        'promises.toleratedDowntime': toleratedDowntimeFor(signedShare),
      }
    },
    async consensus() {
      const { params } = await new ConsensusQueries(transport).Params()
      return {
        'calendar.evidence-blocks': { lasts: Number(params?.evidence?.maxAgeNumBlocks) },
        'calendar.evidence-time': lasting(params?.evidence?.maxAgeDuration),
      }
    },
    async epochs() {
      const { epochs } = await new EpochQueries(transport).EpochInfos()
      const entries = epochs.map(({ identifier, duration, startTime }) => [
        calendarPath(`epoch-${identifier}`),
        periodInTime(msOf(duration), startsAnew ? undefined : msOf(startTime)),
      ])
      return Object.fromEntries(entries)
    },
  }
  const found = await Array.fromAsync(Object.entries(modules), async ([module, read]): Promise<FoundSetting[]> => {
    const settings = Object.entries(await read().catch(() => ({})))
    return settings.map(([path, value]) => ({ path, value, evidence: `the module ${module} says so` }))
  })
  return found.flat().filter(({ value }) => value !== undefined)
}
