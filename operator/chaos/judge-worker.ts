// The worker thread in which lost-run.ts judges a run that no runner could finish. It gets the compressed journal, and
// answers with the final status of that run.

import { parentPort, workerData } from 'node:worker_threads'
import { createGunzip } from 'node:zlib'
import { JournalReader } from '../../chaos/journal/lines.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { required } from '../../foundation/required.ts'
import { statusAfter } from '../runner/reporting/outcome.ts'

// The judge needs about three times the size of the workload's text in memory, and this thread has 192 MiB.
const reader = new JournalReader({ maxWorkloadChars: 32 * 1_024 ** 2 })
for await (const text of createGunzip().end(workerData).setEncoding('utf8')) reader.feed(text)
const record = reader.finish()
const ended = { at: Date.now(), aborted: false, testnetGone: false, notes: [] }
required(parentPort, 'the port to the main thread').postMessage(statusAfter({ record, verdict: judge(record) }, ended))
