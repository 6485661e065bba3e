// Lists the runs in which a real client really fails, so that they do not count as mistakes of the judge. Add one only
// after the logs of its nodes have shown what happened.
import type { Verdict } from '../../../api/results/verdict.ts'

interface OwnFailure {
  readonly client: string
  readonly experiment: string
  /** Words that each failed finding must have, so that another failure of the same run still counts against the judge. */
  readonly reason: RegExp
  /** What the logs show. */
  readonly what: string
}

const ownFailures: readonly OwnFailure[] = [
  {
    client: 'btcd',
    experiment: 'kill-all',
    reason: /^every node lost \d+ blocks/,
    what: 'btcd starts without the blocks that it had not flushed before it was killed',
  },
  {
    client: 'btcd',
    experiment: 'power-loss',
    reason: /^\S+ crashed .* after its restart: it ended with exit code 1: .*BTCD: /,
    what: 'btcd never syncs the TLS certificate that it makes, and cannot start with the empty file',
  },
  {
    client: 'litecoin',
    experiment: 'disk-full',
    reason: /^validator-\d crashed .*Failed loading settings file/,
    what: 'after a start on a full disk, Litecoin cannot parse its settings.json and never starts again',
  },
  {
    client: 'litecoin',
    experiment: 'disk-errors',
    reason: /^validator-\d gave another result for |^two answers about the block .* with …\w+0{16}…/,
    what: 'Litecoin ignores a failed write of a block, and serves zeros in its place (findings/)',
  },
]

/** Returns the known failure that explains all failed findings of a run. */
export function findOwnFailure(
  run: Pick<OwnFailure, 'client' | 'experiment'>,
  { findings }: Pick<Verdict, 'findings'>,
) {
  const failed = findings.filter(({ passed }) => passed === false)
  if (failed.length === 0) return undefined
  return ownFailures.find(
    ({ client, experiment, reason }) =>
      client === run.client && experiment === run.experiment && failed.every(({ value }) => reason.test(value)),
  )
}
