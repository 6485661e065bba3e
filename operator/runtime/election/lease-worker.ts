// The worker thread in which leader-thread.ts runs the operator's leader election. It competes for the lease until the
// main thread calls `release` or hangs, and then ends.

import { parentPort, workerData } from 'node:worker_threads'
import { required } from '../../../foundation/required.ts'
import { threadChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { Api } from '../api.ts'
import { credentials } from '../credentials.ts'
import { Leader } from './leader.ts'
import { HEARTBEAT_MS, type LeaseListener, type LeaseWorkerInput, processClockMs } from './leader-thread.ts'

/** If the main thread misses this many heartbeats, this worker ends, so that another replica can lead. */
const MAX_MISSED_BEATS = 60

const { options, writesUntil, missedBeats } = workerData as LeaseWorkerInput
const stop = new AbortController()
const channel = threadChannel(required(parentPort, 'the port to the main thread'))
const { notify } = connectRpc<LeaseListener>(channel, { release: () => stop.abort() })
const leader = new Leader(new Api(credentials()), {
  ...options,
  onNote: note => notify('note', note),
  // The clock is read first, so that a pause between the two readings can only shorten the time.
  onDeadline: leftMs => Atomics.store(writesUntil, 0, BigInt(Math.floor(processClockMs() + leftMs()))),
})
setInterval(() => Atomics.add(missedBeats, 0, 1) >= MAX_MISSED_BEATS && stop.abort(), HEARTBEAT_MS)
await leader.run(stop.signal)
// The main thread has stopped its writes, unless it hangs. Then the lease has to expire.
if (Atomics.load(missedBeats, 0) <= MAX_MISSED_BEATS) await leader.release().catch(() => {})
process.exit(0)
