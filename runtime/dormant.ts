// A twin has the key of another validator, so its process runs no node until a fault asks for it (ADR 50):
//
//   PUT /v1/twin   {"until"}   on the administration port: starts the node; the process ends at that time
//
// Nothing of this is stored, so every new process is dormant again.
import type { RequestListener } from 'node:http'
import type { NodeConfig } from '../api/node-config.ts'
import { TWIN_NOTE } from '../api/roles.ts'
import { listen } from '../foundation/http-listener.ts'
import { authorizer } from './http/authorization.ts'
import { HttpError } from './http/errors.ts'
import type { Log } from './observe/log.ts'
import { answerError, termsOf } from './supervisor/requests.ts'

/** A dormant twin does what it should, so no probe and no scrape may fail. */
const HEALTHY_PATHS = ['/healthz', '/readyz', '/metrics']

const dormant = (): HttpError => new HttpError('busy', `this twin ${TWIN_NOTE}`)

export type PortHandlers = Readonly<Record<'http' | 'admin', RequestListener>>

/** Returns the handlers of a dormant twin. `woken` resolves with the time until which the node may run. */
export function dormantTwin({ adminToken }: Pick<NodeConfig, 'adminToken'>, log?: Log) {
  log?.info('dormant until a fault starts this twin')
  const woken = Promise.withResolvers<number>()
  const authorize = authorizer(adminToken)
  const onAdmin: RequestListener = async (request, response) => {
    try {
      authorize(request)
      if (request.method !== 'PUT' || request.url !== '/v1/twin') throw dormant()
      const { until } = await termsOf(request)
      log?.info('starting as a twin', { until: new Date(until).toISOString() })
      response.writeHead(204, { connection: 'close' }).end(() => woken.resolve(until))
    } catch (error) {
      answerError(response, error)
    }
  }
  const onPublic: RequestListener = ({ url = '' }, response) =>
    HEALTHY_PATHS.includes(url)
      ? response.writeHead(200, { 'content-type': 'text/plain' }).end()
      : answerError(response, dormant())
  return { handlers: { http: onPublic, admin: onAdmin }, woken: woken.promise }
}

/** Serves the ports of a dormant twin, and resolves like `woken` once they are free. @throws the system's error */
export async function stayDormant(config: Pick<NodeConfig, 'listen' | 'adminToken'>, log?: Log): Promise<number> {
  const { handlers, woken } = dormantTwin(config, log)
  const { host, http, admin } = config.listen
  const servers = [
    await listen(handlers.admin, { host, port: admin }),
    await listen(handlers.http, { host, port: http }),
  ]
  const until = await woken
  await Promise.all(servers.map(server => server.close()))
  return until
}
