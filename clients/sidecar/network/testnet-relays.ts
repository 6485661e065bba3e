// Runs the relays from a pod to other testnets. They and their link rules outlast every kill and pause of the pod's
// program.

import { once } from 'node:events'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:net'
import express, { Router } from 'express'
import { linkRowSchema } from '../../../api/configs/node-config.ts'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { RELAY_ROWS_ROUTE } from '../../../api/testnet/several-testnets.ts'
import { adminApp, bodyOf } from '../../../runtime/http/admin.ts'
import { parameter } from '../../../runtime/http/input.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { TestnetRelays } from '../../../runtime/wire/testnet-relays.ts'

/**
 * Opens the relays for the life of this process, and returns the HTTP handler that sets their link rules (*rows*).
 * @throws the system's error for a port
 */
export async function openTestnetRelays(
  { testnetRelays = [], adminToken }: SidecarConfig,
  log: Log,
): Promise<RequestListener> {
  const relays = new TestnetRelays()
  for (const relay of testnetRelays) {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, inner => void relays.carry(inner, relay))
    await once(server.listen(relay.at), 'listening')
  }
  const routes = Router()
  routes
    .route(`${RELAY_ROWS_ROUTE}/:id`)
    .put(express.json(), (request, response) => {
      response.json(relays.rows.apply(bodyOf(linkRowSchema, 'a row', request.body, parameter(request, 'id'))))
    })
    .delete((request, response) => void response.json(relays.endRow(parameter(request, 'id')) ?? null))
  return adminApp({
    token: adminToken,
    routes,
    onDefect: (error, path) => log.error('http', { path, error: String(error) }),
  })
}
