// The server on a node's admin port. It takes link rules and faults of the host, and disconnects peers. It either
// listens on loopback or requires a bearer token. A *row* is a link rule, such as a delay towards some peers. The
// *host* is the node's clock, CPU and disk.

import { BlockList, isIP } from 'node:net'
import express, { type Express, type Router } from 'express'
import type { z } from 'zod'
import { linkRowSchema } from '../../api/configs/node-config.ts'
import { hostFaultSchema } from '../../api/control/host-faults.ts'
import type { LinkRow } from '../../api/control/link.ts'
import { rowLeaseSchema } from '../../api/observing/compact.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { CannotRunError } from '../../foundation/cannot-run-error.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { MAX_ROWS, RowRefused } from '../links/table.ts'
import { answerErrors, createApp } from './app.ts'
import { authorizer } from './authorization.ts'
import { countersFor, unpackedRow } from './compact.ts'
import { HttpError, onlyMethods } from './errors.ts'
import { onlyQuery, parameter, textQuery } from './input.ts'
import type { NodeControl } from './view.ts'

/** A link rule of 10,000 peers takes about 1.5 MiB. */
const MAX_ROW_BODY_BYTES = 8 * 1024 * 1024

const MAX_FAULT_BODY_BYTES = 4 * 1024
const MAX_LOAD_LEASE_MS = 3_600_000

export interface AdminOptions {
  readonly host: string
  readonly port: number
  /** If a token is set, every request must carry it, also on loopback. */
  readonly token?: string | undefined
  /** What the server acts on. It is absent for a node that Trellis only observes, which then has only `routes`. */
  readonly control?: NodeControl
  /** Further routes, behind the same authorization. */
  readonly routes?: Router | undefined
  readonly onDefect: (error: unknown, path: string) => void
}

/** Starts listening. @throws CannotRunError for a host off loopback without a token; else the system's error */
export async function startAdminServer(options: AdminOptions): Promise<RunningServer> {
  requireToken(options.host, options.token)
  return await listen(adminApp(options), options)
}

/** Refuses an administration port that everybody could use. @throws CannotRunError */
export function requireToken(host: string, token: string | undefined): void {
  if (token === undefined && !isLoopbackAddress(host)) {
    throw new CannotRunError(
      `listen.host: the administration port would be open on ${host} to everybody; set adminToken or listen on 127.0.0.1`,
    )
  }
}

const loopback = new BlockList()
loopback.addSubnet('127.0.0.0', 8, 'ipv4')
loopback.addAddress('::1', 'ipv6')

/** Returns whether the host is a loopback address. Names never count, because what they resolve to may change. */
export function isLoopbackAddress(host: string): boolean {
  const version = isIP(host)
  return version !== 0 && loopback.check(host, version === 6 ? 'ipv6' : 'ipv4')
}

export function adminApp({ token, control, routes, onDefect }: Omit<AdminOptions, 'host' | 'port'>): Express {
  const app = createApp()
  const authorize = authorizer(token)
  app.use((request, _response, next) => {
    authorize(request)
    next()
  })
  if (routes) app.use(routes)
  if (!control) return answerErrors(app, { onDefect })

  app.put('/v1/load/lease', express.json({ limit: MAX_FAULT_BODY_BYTES }), (request, response) => {
    onlyQuery(request)
    const forMs: unknown = request.body?.forMs
    if (typeof forMs !== 'number' || forMs < 0 || forMs > MAX_LOAD_LEASE_MS)
      throw new HttpError('bad-request', `forMs: expected milliseconds from 0 to ${MAX_LOAD_LEASE_MS}`, 'forMs')
    control.yieldLoad?.(forMs)
    response.json({ forMs })
  })
  app.get('/v1/faults', (request, response) => {
    onlyQuery(request, 'ended')
    const faults = control.faults.status({ ended: textQuery(request, 'ended') === 'true' })
    response.json({ faults: faults.map(fault => countersFor(request, fault)) })
  })
  app.get('/v1/faults/:id', (request, response) => {
    onlyQuery(request)
    const id = parameter(request, 'id')
    const fault = control.faults.find(id)
    if (!fault) throw unknownRow(id)
    response.json(countersFor(request, fault))
  })
  const rows = new RecentMap<string, LinkRow>(MAX_ROWS)
  const apply = (row: LinkRow): 'applied' | 'replaced' => {
    try {
      const change = control.faults.apply(row)
      rows.set(row.id, row)
      return change
    } catch (error) {
      if (error instanceof RowRefused) throw new HttpError('refused', error.message, fieldOf(error))
      throw error
    }
  }
  app.put('/v1/faults/:id', express.json({ limit: MAX_ROW_BODY_BYTES }), (request, response) => {
    onlyQuery(request)
    const body = unpackedRow(request.body, control.peerIds ?? (() => new Map()), MAX_ROW_BODY_BYTES)
    const row: LinkRow = bodyOf(linkRowSchema, 'a row', body, parameter(request, 'id'))
    const change = apply(row)
    response.status(change === 'applied' ? 201 : 200).json({ id: row.id, change, endsAt: row.endsAt })
  })
  app.post('/v1/faults/:id/lease', express.json({ limit: MAX_FAULT_BODY_BYTES }), (request, response) => {
    onlyQuery(request)
    const id = parameter(request, 'id')
    const lease = rowLeaseSchema.safeParse(request.body).data
    if (!lease) throw new HttpError('bad-request', 'endsAt: expected milliseconds since the epoch', 'endsAt')
    const row = rows.get(id)
    if (!row || (control.faults.find(id)?.endsAt ?? 0) <= Date.now()) throw unknownRow(id)
    apply({ ...row, ...lease })
    response.status(204).end()
  })
  app.delete('/v1/faults/:id', (request, response) => {
    onlyQuery(request)
    const id = parameter(request, 'id')
    const fault = control.faults.remove(id)
    if (!fault) throw unknownRow(id)
    response.json(countersFor(request, fault))
  })
  app.delete('/v1/faults', (request, response) => {
    onlyQuery(request)
    response.json({ faults: control.faults.clear() })
  })
  app.get('/v1/host', async (request, response) => {
    onlyQuery(request, 'diskCalls')
    response.json(await control.hostFaults.report('diskCalls' in request.query))
  })
  app.put('/v1/host/:id', express.json({ limit: MAX_FAULT_BODY_BYTES }), async (request, response) => {
    onlyQuery(request)
    const fault = bodyOf(hostFaultSchema, 'a fault', request.body, parameter(request, 'id'))
    const change = await control.hostFaults.put(fault)
    response.status(change === 'applied' ? 201 : 200).json({ id: fault.id, change, endsAt: fault.endsAt })
  })
  app.delete('/v1/host/:id', async (request, response) => {
    onlyQuery(request)
    const id = parameter(request, 'id')
    const status = await control.hostFaults.end(id)
    if (!status) throw new HttpError('not-found', `no fault "${id}" is in force`)
    response.json(status)
  })
  app.post('/v1/peers/:id/disconnect', async (request, response) => {
    onlyQuery(request)
    const id = parameter(request, 'id')
    if (!(await control.disconnect(id))) throw new HttpError('not-found', `peer ${id} is not connected`)
    response.json({ id })
  })
  app.put('/v1/browser-listeners/:transport', async (request, response) => {
    onlyQuery(request)
    if (!control.listenForBrowsers) throw new HttpError('refused', 'this client accepts no browsers')
    response.json({ address: await control.listenForBrowsers(parameter(request, 'transport')) })
  })

  app.all('/v1/faults', onlyMethods('GET', 'DELETE'))
  app.all('/v1/faults/:id', onlyMethods('GET', 'PUT', 'DELETE'))
  app.all('/v1/host', onlyMethods('GET'))
  app.all('/v1/host/:id', onlyMethods('PUT', 'DELETE'))
  app.all('/v1/peers/:id/disconnect', onlyMethods('POST'))
  app.all('/v1/browser-listeners/:transport', onlyMethods('PUT'))
  return answerErrors(app, { onDefect })
}

const unknownRow = (id: string): HttpError => new HttpError('not-found', `no row "${id}" is in force`)

function fieldOf({ code }: RowRefused): string {
  if (code === 'reserved') return 'id'
  return code === 'too-many' || code === 'unsupported' ? 'classes' : 'endsAt'
}

/**
 * Parses the body with the schema, and checks that its id is the one in the path.
 * @throws HttpError
 */
export function bodyOf<T extends { readonly id: string }>(
  schema: z.ZodType<T>,
  what: string,
  body: unknown,
  id: string,
): T {
  if (body === undefined) throw new HttpError('bad-request', `body: expected ${what} as application/json`, 'body')
  const parsed = schema.safeParse(body)
  if (!parsed.success) {
    const issue = parsed.error.issues[0]
    const field = issue?.path.join('.') || 'body'
    throw new HttpError('bad-request', `${field}: ${issue?.message ?? `not ${what}`}`, field)
  }
  if (parsed.data.id !== id) {
    throw new HttpError(
      'bad-request',
      `id: "${parsed.data.id}" in the body, "${id}" in the path; they must agree`,
      'id',
    )
  }
  return parsed.data
}
