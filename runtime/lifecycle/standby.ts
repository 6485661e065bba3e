// A process that replaces a killed node stands by until the kill's end: it serves the administration port and the liveness
// probe, and does nothing else.
import type { NodeConfig } from '../../api/node-config.ts'
import { listen } from '../../foundation/http-listener.ts'
import { authorizer } from '../http/authorization.ts'
import { type LifecycleActions, lifecycleListener, livenessListener, noAction } from './requests.ts'
import { endStandby, requestStandby, standbyUntil } from './standby-file.ts'

/** How often the end is checked: the clock may be set in the meantime. */
const POLL_EVERY_MS = 100

/** Resolves when the node may start, usually at once. @throws the system's error for a port */
export async function standBy(
  { dataDir, listen: { host, http, admin }, adminToken }: Pick<NodeConfig, 'dataDir' | 'listen' | 'adminToken'>,
  log: (message: string, fields: Readonly<Record<string, unknown>>) => void,
): Promise<void> {
  let until = await standbyUntil(dataDir, Date.now())
  if (until === undefined) return
  log('standing by after a kill', { until: new Date(until).toISOString() })
  const over = Promise.withResolvers<void>()
  const acts: LifecycleActions = {
    state: () => ({ state: 'killed', until: until ?? 0 }),
    pid: null,
    kill: async (later, wipe, loss) => {
      await requestStandby(dataDir, later, wipe)
      until = later
      if (loss === undefined) return noAction
      return { pid: null, lost: await (await import('./requested-loss.ts')).loseRequested(dataDir, loss) }
    },
    revive: async () => {
      await endStandby(dataDir)
      return { pid: null, afterwards: () => over.resolve() }
    },
    // There is nothing to stop and nothing to end.
    pause: async () => noAction,
    resume: async () => noAction,
    restart: async () => noAction,
  }
  const servers = [
    await listen(lifecycleListener(acts, authorizer(adminToken)), { host, port: admin }),
    await listen(
      livenessListener(response => response.writeHead(503).end()),
      { host, port: http },
    ),
  ]
  const timer = setInterval(() => {
    if (Date.now() >= (until ?? 0)) over.resolve()
  }, POLL_EVERY_MS)
  await over.promise
  clearInterval(timer)
  await Promise.all(servers.map(server => server.close()))
  await endStandby(dataDir)
  log('standby ended', {})
}
