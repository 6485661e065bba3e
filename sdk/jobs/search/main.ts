// The process of a search's Job: `node trellis-search.js`. Its order is mounted. Logs JSON lines on stdout. Exit codes: 0 when the
// search is over, whatever it found; 1 when another pod has to continue it.
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { Log } from '../../../runtime/observe/log.ts'
import { connect } from '../../cluster/connect.ts'
import { PROGRAM } from '../../program-names.ts'
import { ResultWriter } from '../result-writer.ts'
import { removeSearchLeftovers } from './leftovers.ts'
import { SEARCH_ORDER_FILE, type SearchOrder } from './objects.ts'
import { searchInPod } from './search-in-pod.ts'

/** The finds of this pod are lost if it gives up. */
const STORE_PATIENCE_MS = 3_600_000

const log = new Log({ write: line => process.stdout.write(line) })
const stop = new AbortController()
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => stop.abort())
try {
  const order = JSON.parse(readFileSync(SEARCH_ORDER_FILE, 'utf8')) as SearchOrder
  const { name, namespace, id, url, settings } = order
  const cluster = settings.simulated ? undefined : connect({ namespace }, PROGRAM, process.env)
  const isOver = await searchInPod({
    order,
    writer: new ResultWriter({ url, namespace, id, patienceMs: STORE_PATIENCE_MS }),
    holder: hostname(),
    log,
    removeLeftovers: async () => cluster && (await removeSearchLeftovers(cluster, name, stop.signal)),
    stop: stop.signal,
  })
  log.info(isOver ? 'the search is over' : 'this pod has to end before the search does')
  process.exit(isOver ? 0 : 1)
} catch (error) {
  log.error('cannot run', { error: (error as Error).message, stack: (error as Error).stack })
  process.exit(1)
}
