// The errors of a testnet whose nodes do not get ready. Pure.
import { crashesOf, type ProcessExit } from '../../api/observing/node-exit.ts'
import { withoutUsage } from '../../foundation/process/process-end.ts'
import { pluralIs } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { abridged } from '../../foundation/text/truncated.ts'
import { CRASHED_AT_START } from '../../runtime/supervisor/restart-policy.ts'
import { downAdvice, needsWipe } from '../advice.ts'
import { LocalError } from '../errors.ts'
import { OPT_OUT } from '../network/support.ts'
import type { NodeRecord } from '../state/record.ts'

/**
 * Of a long output, the first lines often have the complaint about a flag, and the last ones the error with its stack.
 */
const SHOWN_LINES = { first: 10, last: 40 }
const MAX_LINE_CHARS = 1_000
/** One message lists at most this many different states. */
const MAX_STATES = 5
/** How programs say that they cannot reach another machine, or a service of this one. */
const UNREACHABLE =
  /unreachable|ENETUNREACH|no route to|no such host|EAI_AGAIN|ENOTFOUND|resolve host|name resolution|refused/i

type StartingNode = Pick<NodeRecord, 'name' | 'state' | 'reason' | 'exits' | 'inside'>

/** Returns the error for a node that cannot run. `printed` is the output of its program since its last start. */
export function cannotRunError(testnet: string, node: StartingNode, printed: readonly string[]): LocalError {
  const output = withoutUsage(printed).map(line => abridged(line, MAX_LINE_CHARS))
  const { name, reason = 'no reason given' } = node
  const crash = reason.startsWith(CRASHED_AT_START) ? crashesOf(node).at(-1) : undefined
  const cause = crash ? `${name} ${CRASHED_AT_START}: ${crashText(crash)}` : `${name} cannot run: ${reason}`
  const shown = output.every(line => cause.includes(line.trim())) ? [] : shortened(output)
  // The message leaves out the program's last lines if they are shown below it anyway.
  const [, how, words] = /^(.*?exit code \d+): (.+)$/.exec(cause) ?? []
  const message = how && words && shown.some(line => words.split('…').every(part => line.includes(part))) ? how : cause
  const fix = needsWipe(reason) ? downAdvice(testnet) : 'correct that and run it again'
  const hint = `(Clients run in namespaces, without the internet and the programs of this machine. ${OPT_OUT} in the spec turns that off.)`
  const mayMissNetwork = node.inside !== undefined && output.some(line => UNREACHABLE.test(line))
  const detail = mayMissNetwork ? [...shown, hint] : shown
  return new LocalError('node-failed', message, shown.length > 0 ? `${fix}. The node printed:` : fix, detail)
}

/**
 * Returns the error for nodes that are still starting when the time is over. It blames the machine only if nothing else
 * is known.
 */
export function notReadyError(late: readonly StartingNode[], total: number, timeoutMs: number): LocalError {
  const explained = late.map(node => {
    const crash = crashesOf(node).at(-1)
    return { ...node, reason: node.reason ?? (crash && `after a crash: ${crashText(crash)}`) }
  })
  const remedy = explained.some(({ reason }) => reason) ? 'correct that' : 'start fewer nodes on this machine'
  return new LocalError(
    late.some(node => crashesOf(node).length > 0) ? 'node-failed' : 'not-ready',
    `${late.length} of ${pluralIs(total, 'node')} not ready after ${timeoutMs / 1_000} s: ${stateText(explained)}`,
    `${remedy}, or allow more time with \`up --timeout\``,
  )
}

const crashText = ({ process, reason, code }: ProcessExit): string =>
  `${process ? '' : 'it '}${reason}${code === 0 ? ' (it must stay in the foreground)' : ''}`

function shortened(lines: readonly string[]): readonly string[] {
  const { first, last } = SHOWN_LINES
  const left = lines.length - first - last
  return left <= 1 ? lines : [...lines.slice(0, first), `… ${left} more lines …`, ...lines.slice(-last)]
}

/** Returns a text such as `miner-0 is starting; miner-1, miner-2 are waiting (port 7 is taken)`. */
function stateText(nodes: readonly StartingNode[]): string {
  const byState = Map.groupBy(nodes, ({ state, reason }) => (reason ? `${state} (${reason})` : state))
  return [...byState]
    .slice(0, MAX_STATES)
    .map(([state, its]) => `${listed(its.map(({ name }) => name))} ${its.length === 1 ? 'is' : 'are'} ${state}`)
    .join('; ')
}
