// The user's handle on a testnet. Each method is a call to the host process.
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { typedNumber } from '../../foundation/json/typed-number.ts'
import { listed } from '../../foundation/text/listed.ts'
import { TrellisError } from './error.ts'
import type { HostProcess } from './host-process.ts'
import type { HostInput, JudgedRun, TestnetLayout } from './protocol.ts'
import { withChecks } from './run-verdict.ts'
import type { Chaos, ExperimentInput, RunningTestnet, ScriptOptions } from './types.ts'
import { withWorkload } from './workload.ts'

const DEFAULT_TAIL = 100
let scripts = 0

/** Makes a path absolute, and leaves an object as it is. */
export function withAbsolutePath(input: string | URL | object): HostInput {
  if (input instanceof URL) return fileURLToPath(input)
  return typeof input === 'string' ? resolve(input) : input
}

/** Prepares a document or its path for the host. It travels as JSON, so its bigints become typed numbers. */
export const toHostInput = (input: string | URL | object): HostInput =>
  withoutBigInts(withAbsolutePath(input)) as HostInput

function withoutBigInts(value: unknown): unknown {
  if (typeof value === 'bigint') return typedNumber(String(value))
  if (Array.isArray(value)) return value.map(withoutBigInts)
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return value
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withoutBigInts(each)]))
}

export function runningTestnet(host: HostProcess, layout: TestnetLayout): RunningTestnet {
  const { name, nodes } = layout
  const stop = (): Promise<void> => host.close()
  const node: RunningTestnet['node'] = wanted => {
    const found = nodes.find(each => each.name === wanted)
    if (found) return found
    throw new TrellisError('not-found', `${name} has no node ${wanted}; it has ${listed(nodes.map(each => each.name))}`)
  }
  return {
    ...layout,
    node,
    status: async ({ signal } = {}) => await host.call('status', null, signal),
    logs: async (wanted, { tail = DEFAULT_TAIL, signal } = {}) =>
      await host.call('logs', { node: node(wanted).name, tail }, signal),
    until: async (goal, { within, signal } = {}) => {
      for (const wanted of goal.nodes ?? []) node(wanted)
      await host.call('until', { goal, within }, signal)
    },
    experiment: async (experiment: ExperimentInput | ((chaos: Chaos) => unknown), options: ScriptOptions = {}) => {
      const { signal, checks = {}, workload: workloadOption, ...rest } = options
      const body = typeof workloadOption === 'function' ? workloadOption : undefined
      // Functions run in this process, and the other checks become a part of the experiment.
      const all = Object.entries(checks)
      const written = all.flatMap(([name, check]) => (typeof check === 'function' ? [] : { name, ...check }))
      const functions = all.flatMap(([title, check]) => (typeof check === 'function' ? [[title, check] as const] : []))
      const judgeOptions = { signal, checks: Object.fromEntries(functions) }
      const others = {
        ...rest,
        ...(written.length > 0 && { checks: written }),
        ...(workloadOption && !body && { workload: workloadOption }),
      }
      const judged = async (run: (workload: number | undefined) => Promise<JudgedRun>) =>
        await withChecks(host, await withWorkload(host, body, run), judgeOptions)
      if (typeof experiment === 'function')
        return await judged(workload => runScript(host, experiment, { ...others, signal }, workload))
      // These options are refused, because ignoring a limit could pass a run that should fail.
      const [other] = Object.keys(others)
      if (other !== undefined)
        throw new TrellisError('invalid-input', `\`${other}\` is an option of scripts; write it into the experiment`)
      return await judged(workload => host.call('run', { experiment: toHostInput(experiment), workload }, signal))
    },
    save: async (path, { signal } = {}) => await host.call('save', { path: resolve(path) }, signal),
    keep: () => host.call('keep', null),
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

/**
 * Calls the user's function, which injects faults, and returns the judged run. If the function throws or the signal
 * aborts, it cancels the run and rethrows.
 */
async function runScript(
  host: HostProcess,
  body: (chaos: Chaos) => unknown,
  { signal, ...settings }: ScriptOptions,
  workload: number | undefined,
): Promise<JudgedRun> {
  const script = scripts++
  let isOver = false
  const inject: Chaos['inject'] = async fault => {
    if (isOver) throw new TrellisError('interrupted', 'the script has ended; inject faults before it returns')
    const injected = await host.call('inject', { script, settings, fault, workload }, signal)
    const lift = async (): Promise<void> => {
      if (!isOver) await host.call('lift', { script, fault: injected.name })
    }
    return { ...injected, lift, [Symbol.asyncDispose]: lift }
  }
  let onAbort = (): void => {}
  try {
    signal?.throwIfAborted()
    await new Promise((resolve, reject) => {
      onAbort = () => reject(signal?.reason)
      signal?.addEventListener('abort', onAbort)
      Promise.resolve({ inject }).then(body).then(resolve, reject)
    })
    isOver = true
    return await host.call('finish', { script }, signal)
  } catch (error) {
    isOver = true
    await host.call('cancel', { script, hasFailed: !signal?.aborted }).catch(() => {})
    throw error
  } finally {
    signal?.removeEventListener('abort', onAbort)
  }
}
