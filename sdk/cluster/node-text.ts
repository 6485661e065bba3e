// Reads a path of a node's public port from outside the cluster.
import { requestText } from '../../foundation/net/http-request.ts'
import { ports } from '../../operator/build/names.ts'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from './connect.ts'
import { FORWARD_HOST, forwardPort } from './port-forward.ts'
import { fetchText } from './text.ts'

const LIMITS = { withinMs: 15_000, maxBytes: 32 * 1_024 * 1_024 }

/**
 * Sends a GET request to a node through a port-forward tunnel, which no network policy blocks. If the tunnel cannot be
 * opened, for example for lack of permission, it uses the API server's pod proxy.
 * @throws ConnectionError, or the signal's reason
 */
export async function nodeText(
  cluster: Cluster,
  pod: string,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly text: string }> {
  const done = new AbortController()
  try {
    const port = await forwardPort(cluster, pod, ports.http, done.signal)
    const { status, text } = await requestText({ host: FORWARD_HOST, port, path }, { ...LIMITS, agent: false, signal })
    return { status, text }
  } catch (error) {
    if (signal.aborted || (error as Error).name === 'TimeoutError') throw error
    const proxy = `${objectPath(resources.pods, { namespace: cluster.namespace, name: pod })}:${ports.http}/proxy`
    return await fetchText(cluster, { path: proxy + path, signal })
  } finally {
    done.abort()
  }
}
