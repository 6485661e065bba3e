// Observes a node that already runs, and serves the ports that its sidecar would have.
import { startAdminServer } from '../../../runtime/http/admin.ts'
import { startPublicServer } from '../../../runtime/http/public.ts'
import { Log } from '../../../runtime/observe/log.ts'
import { loadApi } from '../../families/readers.ts'
import { AttachedObserver } from '../attached-observer.ts'
import type { ObservedNode } from '../observed-node.ts'
import { walletRoutes } from '../wallet-routes.ts'
import { commandsUntil } from './identify.ts'

type AdminOptions = Parameters<typeof startAdminServer>[0]

/** `more`: the token of the administration port, and its routes beside those of the wallet. */
export async function serveAttached(
  config: ObservedNode,
  { host, http, admin }: { readonly host: string; readonly http: number; readonly admin: number },
  more: Partial<AdminOptions> = {},
): Promise<{ readonly attached: AttachedObserver; close(): Promise<void> }> {
  const [createApi, log] = [await loadApi(config.client), new Log({ write: () => {} })]
  const closed = new AbortController()
  const attached = new AttachedObserver({ config, log, createApi, node: commandsUntil(closed.signal) })
  const { view, metrics, events } = attached.observer
  const routes = walletRoutes(attached.observer.wallet())
  if (more.routes) routes.use(more.routes)
  // A request that the node fails to answer is reported to its sender.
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
    servers.push(await startAdminServer({ ...place, ...more, routes, port: admin }))
    return { attached, close }
  } catch (error) {
    await close()
    throw error
  }
}
