// All tries of a check's command run in one pod, below a shell that reports them in the pod's log. Pure.
import { MAX_OUTPUT_CHARS, type UserCommand } from '../../api/commands.ts'
import type { CheckTry } from '../../api/user-checks.ts'

/**
 * Arguments: seconds between tries, the timeout in seconds, the command. Lines of output are marked, so that they cannot pass for a
 * report. As the first process of its container, the shell can kill all that a try has left.
 */
const LOOP = `every=$1 limit=$2 out=$HOME/.check-output number=0; shift 2
exec 3>&2 2>/dev/null
while :; do
  number=$((number + 1))
  echo "begin $number"
  "$@" >"$out" 2>&1 3>&- &
  try=$!
  (sleep "$limit"; trap '' TERM; kill -s KILL $try) >/dev/null 3>&- &
  timer=$!
  wait $try; code=$?
  kill $timer
  if wait $timer && [ $code = 137 ]; then code=late; fi
  [ $$ != 1 ] || kill -9 -1
  [ $code = 0 ] || tail -c ${2 * MAX_OUTPUT_CHARS} "$out" | tail -n 100 | while IFS= read -r line || [ -n "$line" ]; do printf '| %s\\n' "$line"; done
  echo "end $number $code"
  sleep "$every" 2>&3 || exit 125
done`

export const checkLoop = ({ command, timeoutMs }: UserCommand, everyMs: number): string[] => [
  'sh',
  '-c',
  LOOP,
  'check',
  String(everyMs / 1_000),
  String(timeoutMs / 1_000),
  ...command,
]

export interface LoopReport {
  readonly tries: readonly (CheckTry & { readonly number: number })[]
  /** Whether another try has begun. */
  readonly isBusy: boolean
}

/** Returns the complete tries in a part of the log, whose lines begin with the kubelet's time. */
export function readCheckLoop(log: string): LoopReport {
  const tries: LoopReport['tries'][number][] = []
  let open: { readonly from: number; readonly lines: string[] } | undefined
  for (const line of log.split('\n').slice(0, -1)) {
    const [time = '', verb, ...words] = line.split(' ')
    if (verb === 'begin') open = { from: Date.parse(time), lines: [] }
    if (verb === '|') open?.lines.push(words.join(' '))
    if (verb !== 'end' || !open) continue
    const [number, code] = words
    const end = { to: Date.parse(time), ...(code !== 'late' && { exitCode: Number(code) }) }
    tries.push({ number: Number(number), from: open.from, ...end, output: open.lines.join('\n') })
    open = undefined
  }
  return { tries, isBusy: open !== undefined }
}
