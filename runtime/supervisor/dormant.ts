// A twin has the key of another validator, so its process runs no node until a fault asks for it (ADR 50):
//
//   PUT /v1/twin   {"until"}   on the administration port: starts the node; the process ends at that time
//
// Nothing of this is stored, so every new process is dormant again.
import type { RequestListener } from 'node:http'
import type { NodeConfig } from '../../api/node-config.ts'
import { TWIN_NOTE } from '../../api/roles.ts'
import { listen } from '../../foundation/http-listener.ts'
import { authorizer } from '../http/authorization.ts'
import { HttpError } from '../http/errors.ts'
import type { NodeProcess } from '../node-process.ts'
import { answerError, termsOf } from './requests.ts'

/** A dormant twin does what it should, so no probe and no scrape may fail. */
const HEALTHY_PATHS = ['/healthz', '/readyz', '/metrics']

const dormant = (): HttpError => new HttpError('busy', `this twin ${TWIN_NOTE}`)

/** Resolves with the time until which the node may run, once its ports are free. @throws the system's error for a port */
export async function stayDormant(
  { listen: { host, http, admin }, adminToken }: Pick<NodeConfig, 'listen' | 'adminToken'>,
  remote?: NodeProcess['remote'],
): Promise<number> {
  const woken = Promise.withResolvers<number>()
  const authorize = authorizer(adminToken)
  const onAdmin: RequestListener = async (request, response) => {
    try {
      authorize(request)
      if (request.method !== 'PUT' || request.url !== '/v1/twin') throw dormant()
      const { until } = await termsOf(request)
      response.writeHead(204, { connection: 'close' }).end(() => woken.resolve(until))
    } catch (error) {
      answerError(response, error)
    }
  }
  const onPublic: RequestListener = ({ url = '' }, response) =>
    HEALTHY_PATHS.includes(url)
      ? response.writeHead(200, { 'content-type': 'text/plain' }).end()
      : answerError(response, dormant())
  const servers = [
    await listen(onAdmin, { host, port: admin, ...remote }),
    await listen(onPublic, { host, port: http, ...remote }),
  ]
  const until = await woken.promise
  await Promise.all(servers.map(server => server.close()))
  return until
}
