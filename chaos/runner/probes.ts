// Runs the user's probes again and again, from the steady state to the end of the observation.

import { CANNOT_TELL, MAX_OUTPUT_CHARS } from '../../api/commands.ts'
import { MAX_PROBE_MISSES, MAX_PROBE_PASSES, type Probe, type ProbeRun, type ProbeTry } from '../../api/probes.ts'
import { COMMAND_START_MS } from '../model/run-length.ts'
import { reasonOf } from '../target/reason.ts'
import type { CommandEnd, Commands, RepeatRequest } from '../target/target.ts'
import { chooseNode, recordedText } from './commands.ts'
import type { Session } from './session.ts'
import { elapse } from './time.ts'

/** The output of a try that does not break its probe is cut shorter, because a probe may have many. */
const MAX_MISS_CHARS = 1_000
/** A try that has just begun before a fault says little about it, so the next one is kept too. */
const KEPT_PASSES = 2

/** Resolves when each probe has had its first try. The function in the result ends them, after the tries that have begun. */
export async function startProbes(session: Session): Promise<() => Promise<void>> {
  const { experiment, recorder, now } = session
  const { probes = [] } = experiment
  if (probes.length === 0) return async () => {}
  for (const { name } of probes) recorder.append({ kind: 'probe', probe: { name } })
  const longestMs = COMMAND_START_MS + Math.max(...probes.map(({ timeoutMs }) => timeoutMs))
  session.waitUntil(now() + longestMs, 'the first try of each probe')
  const ending = new AbortController()
  const firsts = probes.map(() => Promise.withResolvers<void>())
  const running = probes.map((probe, index) => {
    const { resolve } = firsts[index]!
    return runProbe(session, probe, ending.signal, resolve).finally(resolve)
  })
  await Promise.all(firsts.map(({ promise }) => promise))
  return async () => {
    ending.abort()
    await Promise.all(running)
  }
}

/** Records the tries of a probe. It stops at the first try if that does not succeed, and at any that breaks the probe. Never rejects. */
async function runProbe(session: Session, probe: Probe, ending: AbortSignal, onTry: () => void) {
  const { record, signal, testnet } = session
  const commands = session.target.commands!
  const { name, command, image, timeoutMs, everyMs } = probe
  const node =
    probe.node ??
    chooseNode(
      session,
      testnet.nodes.map(each => each.name),
    ) ??
    ''
  const request = { id: `probe-${name}`, node, everyMs, ending, signal }
  const tries =
    (command && commands.repeat?.({ command, image, timeoutMs }, request)) ?? tryHere(session, probe, request)
  const run: Readonly<ProbeRun> = record.probes!.find(each => each.name === name)!
  const report = (news: Partial<ProbeRun>): void => session.recorder.append({ kind: 'probe', probe: { ...news, name } })
  let [edges, kept] = [0, 0]
  try {
    for await (const { from, to, exitCode, problem, output } of tries) {
      if (signal.aborted) break
      const counted = { tries: run.tries + 1 }
      onTry()
      if (exitCode === 0) {
        // A pod reports its tries late, so those from before a fault may arrive after its start.
        const moments = record.windows.flatMap(({ injectedAt, liftedAt }) => [injectedAt, liftedAt])
        const seen = moments.filter(at => at && at <= to).length
        if (seen !== edges) [edges, kept] = [seen, 0]
        const isKept = kept++ < KEPT_PASSES && run.passes.length < MAX_PROBE_PASSES
        report({ ...counted, slowestMs: Math.max(run.slowestMs, to - from), ...(isKept && { passes: [{ from, to }] }) })
        continue
      }
      const isLast = run.tries === 0 || (exitCode ?? CANNOT_TELL) < CANNOT_TELL
      const text = recordedText(commands, output, isLast ? MAX_OUTPUT_CHARS : MAX_MISS_CHARS)
      const miss = { from, to, ...(exitCode && { exitCode }), ...(problem && { problem }), output: text }
      report({ ...counted, ...((isLast || run.misses.length < MAX_PROBE_MISSES) && { misses: [miss] }) })
      if (isLast) return
    }
    if (signal.aborted) report({ problem: 'was stopped, because the run was aborted' })
  } catch (error) {
    const what = run.tries === 0 ? 'could not be started' : 'was lost'
    report({ problem: recordedText(commands, `${what}: ${reasonOf(error)}`, MAX_MISS_CHARS) })
  }
}

/** Makes each try from this process. */
async function* tryHere(session: Session, probe: Probe, request: RepeatRequest): AsyncGenerator<ProbeTry> {
  const commands = session.target.commands!
  const attempt = probe.request
    ? commands.sender(probe.request, request.node)
    : commandAttempt(commands, probe, request)
  const over = AbortSignal.any([request.ending, request.signal])
  const aborted = new Promise<CommandEnd>(resolve =>
    request.signal.addEventListener('abort', () => resolve({ output: '' })),
  )
  do {
    const from = session.now()
    const end = attempt(probe.timeoutMs)
    // The processes of a command must be gone before the run is over.
    yield { from, ...(await (probe.request ? Promise.race([end, aborted]) : end)), to: session.now() }
    await elapse(probe.everyMs, over)
  } while (!over.aborted)
}

const commandAttempt =
  (commands: Commands, { command = [] }: Probe, { id, node, signal }: RepeatRequest) =>
  async (timeoutMs: number): Promise<CommandEnd> => {
    const stop = new AbortController()
    const timer = setTimeout(() => stop.abort(), timeoutMs)
    const either = AbortSignal.any([signal, stop.signal])
    return await commands
      .run({ command, timeoutMs }, { id, node, onStart: () => {}, signal: either })
      .finally(() => clearTimeout(timer))
  }
