// Changes the validator set through `exec.validators`, by a command or a request.
import { fill } from '../../api/client/placeholders.ts'
import { CHANGE_WITHIN_MS } from '../../api/experiment/validator-changes.ts'
import type { ChainApi, ChainApiParts } from '../observer/chain-api.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import { ApiRequests } from './api-requests.ts'
import { commandRunner } from './exec-commands.ts'

/**
 * Returns a function that makes the changes which the file describes, and leaves the others to `usual`, the function of
 * the client's family.
 */
export function execValidators(parts: ChainApiParts, usual: ChainApi['changeValidator']): ChainApi['changeValidator'] {
  const { client } = parts.config
  const requests = new ApiRequests(client)
  // `rejoinArgs` means a cluster such as etcd, whose members pass the request to their leader. If that leader is gone,
  // the request is never answered. So the limit is short, and the runner repeats the request.
  const withinMs = client.validators?.rejoinArgs ? QUERY_WITHIN_MS : CHANGE_WITHIN_MS
  return async request => {
    const { change, weight, node: target } = request
    const action = client.validators?.[change]
    const field = `validators.${change}`
    if (Array.isArray(action)) {
      const words = fill(action, { weight: String(weight), target })
      await commandRunner(
        parts,
        CHANGE_WITHIN_MS,
      )(words).catch(({ message }: Error) => {
        throw new Error(`exec.${field}: ${message}`)
      })
    } else if (action) await requests.send(field, action, { variables: { weight, target }, withinMs })
    else if (usual) await usual(request)
    else throw new Error(`exec.${field} is missing`)
  }
}
