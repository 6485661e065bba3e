// Changes the validator set through `exec.validators`, by a command or a request.
import { fill } from '../../api/placeholders.ts'
import { CHANGE_WITHIN_MS } from '../../api/validator-changes.ts'
import type { ChainApi, ChainApiParts } from '../observer/chain-api.ts'
import { ApiRequests } from './api-requests.ts'
import { commandRunner } from './exec-commands.ts'

/** Returns the function that makes the changes which the file describes, and leaves the others to the client's family. */
export function execValidators(parts: ChainApiParts, usual: ChainApi['changeValidator']): ChainApi['changeValidator'] {
  const { client } = parts.config
  return async request => {
    const { change, weight } = request
    const action = client.validators?.[change]
    const field = `validators.${change}`
    if (!action && usual) return await usual(request)
    if (!action) throw new Error(`exec.${field} is missing`)
    if (!Array.isArray(action))
      return void (await new ApiRequests(client).send(field, action, {
        variables: { weight },
        withinMs: CHANGE_WITHIN_MS,
      }))
    const run = commandRunner(parts, CHANGE_WITHIN_MS)
    await run(fill(action, { weight: String(weight) })).catch(({ message }: Error) => {
      throw new Error(`exec.${field}: ${message}`)
    })
  }
}
