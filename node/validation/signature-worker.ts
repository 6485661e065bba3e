// The program of a SignatureThread: answers each message of packed signatures with whether all of them are valid.
import { parentPort } from 'node:worker_threads'
import { areSigned } from './signature.ts'
import { type PackedJobs, unpackJobs } from './signature-thread.ts'

parentPort?.on('message', (packed: PackedJobs) => parentPort?.postMessage(areSigned(unpackJobs(packed))))
