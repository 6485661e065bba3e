// Checks whether this machine can inject the faults that need the tracer, a native program that intercepts a client's
// system calls (native/README.md).
import { spawnSync } from 'node:child_process'
import { findNativeTracer } from '../../foundation/programs/native-program.ts'
import { type CheckRow, ok, without } from './row.ts'

const uses = {
  powerLoss: 'writes that were not synced are lost',
  'disk faults': 'a disk can be full, slow or failing',
  'clock faults': 'the clock of a client can be skewed',
}
const ANSWER_WITHIN_MS = 30_000
/** This script sends the tracer the request `check`, as a node does, and prints the answer. */
const CHECK_SCRIPT = `const tracer = Number(process.env.TRELLIS_NATIVE_FD), answer = Buffer.alloc(1024)
fs.writeSync(tracer, 'check\\n')
fs.writeSync(1, answer.subarray(0, fs.readSync(tracer, answer)))`

/** Starts the tracer and asks it what the kernel forbids. Returns `REASON; FIX`, or undefined if it can trace. */
export function whyNoTracing(env: NodeJS.ProcessEnv): string | undefined {
  const tracer = findNativeTracer(env)
  if ('problem' in tracer) return tracer.problem
  const options = { encoding: 'utf8', env: {}, timeout: ANSWER_WITHIN_MS } as const
  const { stdout, stderr } = spawnSync(tracer.program, ['above', process.execPath, '--eval', CHECK_SCRIPT], options)
  if (stdout === 'ok\n') return undefined
  return stdout.trim() || `the native tracer did not answer (${stderr.trim()}); run the check again`
}

/** Returns a row for each use of the tracer. `problem` is the result of `whyNoTracing`. */
export function tracerRows(problem: string | undefined): CheckRow[] {
  const [, reason = problem, fix = 'use another machine'] = /^(.*); (.*)$/s.exec(problem ?? '') ?? []
  return Object.entries(uses).map(([name, use]) =>
    reason === undefined ? ok(name, use) : without(name, reason.replace(/^this fault /, ''), fix),
  )
}
