// Runs in which a real client really fails. Add one only after the logs of its nodes have shown what happened.

interface OwnFailure {
  readonly client: string
  readonly experiment: string
  /** Words that each failed finding must have, so that another failure of the same run still counts against the judge. */
  readonly reason: RegExp
  /** What the logs show. */
  readonly what: string
}

export const ownFailures: readonly OwnFailure[] = [
  {
    client: 'btcd',
    experiment: 'kill-all',
    reason: /^every node lost \d+ blocks/,
    what: 'btcd starts without the blocks that it had not flushed before it was killed',
  },
  {
    client: 'btcd',
    experiment: 'power-loss',
    reason: /^every node lost \d+ blocks/,
    what: 'the same after a power loss',
  },
  {
    client: 'litecoin',
    experiment: 'disk-full',
    reason: /^validator-\d crashed .*Failed loading settings file/,
    what: 'after a start on a full disk, Litecoin cannot parse its settings.json and never starts again',
  },
]
