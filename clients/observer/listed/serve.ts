// Observes a node that already runs, and serves the ports that its sidecar would have.
import type { Router } from 'express'
import { startAdminServer } from '../../../runtime/http/admin.ts'
import { startPublicServer } from '../../../runtime/http/public.ts'
import { Log } from '../../../runtime/observe/log.ts'
import { loadApi } from '../../families/readers.ts'
import { AttachedObserver } from '../attached-observer.ts'
import type { ObservedNode } from '../observed-node.ts'
import { walletRoutes } from '../workload/wallet-routes.ts'
import { commandsUntil } from './identify.ts'

/**
 * Starts the observer and its servers. Without `admin`, the caller serves the returned `routes` of the wallet itself.
 */
export async function serveAttached(
  config: ObservedNode,
  { host, http, admin }: { readonly host: string; readonly http: number; readonly admin?: number },
): Promise<{ readonly attached: AttachedObserver; readonly routes: Router; close(): Promise<void> }> {
  const createApi = await loadApi(config.client)
  const log = new Log({ write: () => {} })
  const closed = new AbortController()
  const attached = new AttachedObserver({ config, log, createApi, node: commandsUntil(closed.signal) })
  const { view, metrics, events } = attached.observer
  const routes = walletRoutes(attached.observer.wallet())
  // Errors are not logged here, because the sender of the failed request gets them.
  const place = { host, onDefect: () => {} }
  const servers: { close(): Promise<void> }[] = []
  const close = async (): Promise<void> => {
    closed.abort()
    await Promise.all(servers.map(server => server.close()))
    attached.stop()
  }
  try {
    servers.push(
      await startPublicServer({ ...place, view, metrics, events: { events, startedAt: Date.now() }, port: http }),
    )
    if (admin !== undefined) servers.push(await startAdminServer({ ...place, routes, port: admin }))
    return { attached, routes, close }
  } catch (error) {
    await close()
    throw error
  }
}
