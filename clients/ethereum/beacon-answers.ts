// Asks a beacon node what users would ask about a block, so that a run can compare the answers of all nodes. Source:
// github.com/ethereum/beacon-APIs.

import { z } from 'zod'
import { type ApiSurvey, withoutFields } from '../observer/api-survey.ts'
import type { AskBeacon } from './beacon-requests.ts'

/** These fields are left out of the comparison, each for the given reason. */
const varying = {
  execution_optimistic: "it says how far the node's execution client has come",
  finalized: 'it changes when the block becomes final',
  canonical: "it changes with the node's fork choice",
}
/** This maps the name of each answer to its path. */
const paths = { 'the block': 'v2/beacon/blocks', 'the header': 'v1/beacon/headers' }
const answerSchema = z.looseObject({ data: z.looseObject({}) })

export const beaconAnswers = (ask: AskBeacon): ApiSurvey => ({
  async survey({ hash, height }, survey) {
    for (const [name, path] of Object.entries(paths)) {
      const kind = `GET /eth/${path}`
      const answer = await survey.ask({ kind, isKept: true }, () => ask(answerSchema, `${path}/0x${hash}`))
      if (answer) survey.add(kind, `${kind}/0x${hash}`, { name, value: withoutFields(answer, varying), hash, height })
    }
  },
})
