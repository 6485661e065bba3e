// GET /v1/sync/:method/:request: the requests of a light node, for a client that is not a peer, such as a browser
// outside a cluster. The request and the frames of the answer are those of node/sync, in hex. Nothing here changes the
// node or its peers.
import type { RequestHandler } from 'express'
import { steadyNow } from '../../runtime/clock.ts'
import { type HttpCode, HttpError } from '../../runtime/http/errors.ts'
import { onlyQuery } from '../../runtime/http/input.ts'
import { fromHex, toHex } from '../chain/hex.ts'
import { RequestRefused } from '../port/stack.ts'
import { RequestLimits } from '../sync/limits.ts'
import { type ServeReaders, serve } from '../sync/serve.ts'

export const lightMethods = ['status', 'headers', 'bodies', 'finality', 'proofs'] as const
const codes: Readonly<Record<RequestRefused['code'], HttpCode>> = {
  malformed: 'bad-request',
  unknown: 'not-found',
  'rate-limited': 'busy',
  busy: 'busy',
}
/** The most answers that are being read from the store. Each may take some MiB. */
const MAX_IN_PROGRESS = 8

/**
 * Returns the handler. All clients together have the rate limits of one peer. The HTTP server's limit on headers also
 * limits the size of a request.
 */
export function syncRequests(readers: ServeReaders): RequestHandler {
  const context = { readers, limits: new RequestLimits(), now: steadyNow, punish: () => {}, onStatus: () => true }
  let inProgress = 0
  return async (request, response) => {
    onlyQuery(request)
    const method = lightMethods.find(name => name === request.params.method)
    if (!method) throw new HttpError('bad-request', `method: expected one of ${lightMethods.join(', ')}`, 'method')
    const hex = String(request.params.request)
    if (!/^([0-9a-f]{2})+$/.test(hex))
      throw new HttpError('bad-request', 'request: expected an even number of lowercase hex digits', 'request')
    if (inProgress >= MAX_IN_PROGRESS) throw new HttpError('busy', 'too many requests in progress')
    inProgress++
    try {
      response.json({
        frames: await Array.fromAsync(serve(context, method, fromHex(hex), 'http'), frame => toHex(frame)),
      })
    } catch (error) {
      throw error instanceof RequestRefused ? new HttpError(codes[error.code], error.message) : error
    } finally {
      inProgress--
    }
  }
}
