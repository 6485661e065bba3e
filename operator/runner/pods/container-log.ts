// Reads the end of a container's log from the API server.
import type { Api } from '../../runtime/api.ts'
import { type ObjectName, objectPath, resources } from '../../runtime/resource.ts'

const LOG_WITHIN_MS = 5_000

interface LogTail {
  readonly container: string | undefined
  readonly lines: number
  /** Whether to read the log of the container before the present one. */
  readonly isPrevious?: boolean
}

/** Returns the last lines as one text. @throws ApiError, ConnectionError */
export function readContainerLog(
  api: Api,
  pod: ObjectName,
  { container, lines, isPrevious = false }: LogTail,
): Promise<string> {
  const query = { container, previous: String(isPrevious), tailLines: String(lines) }
  return api.text({
    method: 'GET',
    path: objectPath(resources.pods, pod, 'log'),
    query,
    signal: AbortSignal.timeout(LOG_WITHIN_MS),
  })
}
