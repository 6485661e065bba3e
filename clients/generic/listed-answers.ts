// Sends the requests of `api.compare`, whose answers about a block must be the same
// everywhere (docs/guides/json-apis.md).

import type { ApiSurvey } from '../observer/api-survey.ts'
import type { ApiClient } from '../observer/api-target.ts'
import { ApiRequests, requestErrorText } from './api-requests.ts'
import { wrongExpression } from './expressions.ts'

export function listedAnswers(client: ApiClient): ApiSurvey {
  const requests = new ApiRequests(client)
  return {
    async survey({ hash, height }, survey) {
      const variables = { height, hash }
      for (const [name, { value: text, kept = true, ...request }] of Object.entries(client.speaks?.compare ?? {})) {
        const field = `api.compare.${name}`
        const answer = await survey.ask({ kind: field, isKept: kept, isListed: true }, async () => {
          // The error loses its advice to correct the request, because the node may be at fault. Only the judge, which
          // sees the answers of all nodes, can tell.
          const { value: input, request: sent } = await requests.send(field, request, { variables }).catch(error => {
            throw new Error(requestErrorText(error), { cause: error })
          })
          const evaluation = { field: `${field}.value`, text: text ?? '$', input, variables }
          const value = text ? await requests.evaluate(evaluation) : input
          if (value === undefined) throw wrongExpression(evaluation, 'gave nothing')
          // The wrapper lets an answer of null be compared like any other.
          return { value, sent }
        })
        const { value, sent } = Object(answer)
        if (answer) survey.add(field, sent, { name: `\`${name}\``, value, height })
      }
    },
  }
}
