// A twin has the key of another validator, so its process runs no node until a fault asks for it (ADR 16):
//
//   PUT /v1/twin   {"until"}   on the administration port: starts the node; the process ends at that time
//
// Nothing of this is stored, so every new process is dormant again.
import type { RequestListener } from 'node:http'
import express from 'express'
import { z } from 'zod'
import type { NodeConfig } from '../api/configs/node-config.ts'
import { TWIN_NOTE } from '../api/testnet/roles.ts'
import { listen } from '../foundation/net/http-listener.ts'
import { answerErrors, createApp } from './http/app.ts'
import { authorizer } from './http/authorization.ts'
import { HttpError } from './http/errors.ts'
import type { Log } from './observe/log.ts'

/** A dormant twin is working as intended, so these probes and scrapes must succeed. */
const HEALTHY_PATHS = ['/healthz', '/readyz', '/metrics']
/** The latest time that a Date can hold. */
const MAX_DATE_MS = 8.64e15

const termsSchema = z.object({ until: z.int().min(1).max(MAX_DATE_MS) })

function refuse(): never {
  throw new HttpError('busy', `this twin ${TWIN_NOTE}`)
}

export type PortHandlers = Readonly<Record<'http' | 'admin', RequestListener>>

/** Returns the handlers of a dormant twin. `woken` resolves with the time until which the node may run. */
export function dormantTwin({ adminToken }: Pick<NodeConfig, 'adminToken'>, log?: Log) {
  log?.info('dormant until a fault starts this twin')
  const woken = Promise.withResolvers<number>()
  const authorize = authorizer(adminToken)
  const admin = createApp().use((request, _response, next) => next(authorize(request)))
  admin.put('/v1/twin', express.json({ type: () => true, limit: '1kb' }), ({ body }, response) => {
    const until = termsSchema.safeParse(body).data?.until
    if (!until) throw new HttpError('bad-request', 'body: expected {"until": milliseconds since the epoch}', 'body')
    const lateMs = Date.now() - until
    if (lateMs >= 0) throw new HttpError('refused', `until: was ${lateMs} ms ago; are both clocks right?`, 'until')
    log?.info('starting as a twin', { until: new Date(until).toISOString() })
    response.writeHead(204, { connection: 'close' }).end(() => woken.resolve(until))
  })
  const http = createApp().get(HEALTHY_PATHS, (_request, response) => void response.type('text/plain').end())
  for (const app of [http, admin]) answerErrors(app.use(refuse), {})
  return { handlers: { http, admin }, woken: woken.promise }
}

/**
 * Serves the ports of a dormant twin until it is woken, and frees them. Resolves with the time until which the node may
 * run.
 * @throws The system's error.
 */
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
