// Bugs to plant in the built-in node, as edits of its source. A bug that names a commit reverts the core of that fix.
// The others are invented, because most past fixes concern limits and costs that no verdict shows.

export interface NodeBug {
  readonly what: string
  readonly reverts?: string
  /** The edit has a file below node/, a text that occurs exactly once in it, and the replacement for that text. */
  readonly edit: readonly [file: string, sound: string, planted: string]
}

export const nodeBugs: Readonly<Record<string, NodeBug>> = {
  'never-compares-checkpoints': {
    what: 'nodes do not compare what they have justified while finality stands still',
    reverts: '5cd24d4d',
    edit: ['syncer/syncer.ts', ' && !this.#isFinalityLate()', ''],
  },
  'gap-in-the-index': {
    what: 'a crash between storing and indexing a block leaves its height empty',
    reverts: 'ebd5e7b7',
    edit: [
      'store/restore.ts',
      'if (missing.length === 0 && oldHeight <= chain.head.height) return',
      'if (oldHeight >= 0) return',
    ],
  },
  'final-before-stored': {
    what: 'a block is shown as final before that is stored',
    reverts: '81d3a7ae',
    edit: ['validation/vote-processor.ts', 'this.#stored ?? this.#chain.finalized', 'this.#chain.finalized'],
  },
  'signs-after-a-wipe': {
    what: 'a validator that lost its data signs at once',
    reverts: 'f2bbd6bc',
    edit: ['ledger.ts', 'if (!voter.hasJoined) {', 'if (false) {'],
  },
  'certificates-not-synced': {
    what: 'the proofs of finality are not synced',
    reverts: '504e9a41',
    edit: ['store/restore.ts', "setSlot('certificates', bytes, { sync: true })", "setSlot('certificates', bytes)"],
  },
  'own-block-not-synced': {
    what: 'a miner sends its block before it has synced it',
    reverts: '504e9a41',
    edit: ['validation/importer.ts', '{ sync: isOwn }', '{ sync: false }'],
  },
  'gives-up-its-disk': {
    what: 'a node does not recover after a failed write',
    reverts: '504e9a41',
    edit: ['node.ts', 'this.#recovering = this.#recover()', 'void this.#parts?.leave()'],
  },
  'refuses-damage': {
    what: 'a node does not start with a damaged file',
    reverts: '504e9a41',
    edit: ['store/open.ts', ' || isSoleValidator) throw error', ' || true) throw error'],
  },
  'never-pulls-a-pool': {
    what: 'a node does not ask a new peer for its waiting transactions',
    reverts: '9f941ec9',
    edit: ['ledger.ts', 'this.mempool.pull(stack, peer, capabilities)', '{}'],
  },
  'forgets-its-wipe': {
    what: 'a wiped validator takes itself for a new one',
    reverts: 'f2bbd6bc',
    edit: [
      'syncer/signing-gate.ts',
      'this.#hasSignedBefore = parts.validator.wasWiped',
      'this.#hasSignedBefore = false',
    ],
  },
  'overlooks-a-gap': {
    what: 'a node does not notice that its log has lost writes',
    reverts: '504e9a41',
    edit: [
      'store/seal.ts',
      "if (another !== undefined) throw damagedStore(this.#directory, 'its log has a gap')\n    this.#lastBatch = Number(key.slice('q:'.length))",
      "this.#lastBatch = Number(key.slice('q:'.length))\n    if (true) return",
    ],
  },
  'cannot-restore-a-dag': {
    what: 'a node cannot read the snapshot of a DAG whose merged blocks are below it',
    reverts: '07f80727',
    edit: [
      'chain/tree.ts',
      'if (entry) entry.mergers += change',
      'if (entry || change === 1) entry!.mergers += change',
    ],
  },
  'half-is-a-quorum': {
    what: 'half of the weight justifies a checkpoint',
    edit: [
      'chain/finality.ts',
      'const { numerator, denominator } = this.#rules.quorum',
      'const [numerator, denominator] = [1, 2]',
    ],
  },
  'forgets-its-vote': {
    what: 'a validator does not read its last vote at the start',
    edit: ['production/voter.ts', 'if (last !== undefined) voter.#last = decodeVote(last)', ''],
  },
  'forgets-certificates': {
    what: 'a node does not read the proofs of finality at the start',
    edit: ['store/restore.ts', ')) chain.addCertificate(certificate)', ')) void certificate'],
  },
  'drops-reverted-transactions': {
    what: 'the transactions of an abandoned branch are forgotten',
    edit: ['chain/pool.ts', 'if (reverted.length === 0) return {', 'if (reverted.length >= 0) return {'],
  },
  'bans-for-its-clock': {
    what: 'a block from the future counts as invalid',
    edit: [
      'chain/header-checks.ts',
      "if (at > now) return { kind: 'early', hash, at }\n    return { kind: 'ok', hash, jobs",
      "if (at > now) return { kind: 'invalid', code: 'malformed', message: 'early' }\n    return { kind: 'ok', hash, jobs",
    ],
  },
  'bans-the-silent': {
    what: 'a request without an answer is a grave offence',
    edit: ['peers/score.ts', "'sync-no-answer': 1,", "'sync-no-answer': 50,"],
  },
  'never-redials': {
    what: 'a peer is given up after two failed dials',
    edit: [
      'peers/backoff.ts',
      'return lastAttempt === null ||',
      'if (failures >= 2) return false\n  return lastAttempt === null ||',
    ],
  },
  'crashes-in-a-deep-reorg': {
    what: 'a reorg of eight blocks hits an assertion',
    edit: [
      'ledger.ts',
      'this.#listener?.headMoved(change)',
      "if (change.reverted.length >= 8) setTimeout(() => { throw new Error('no undo data') })\n    this.#listener?.headMoved(change)",
    ],
  },
  'stale-index': {
    what: 'a reorg does not rewrite the index by height',
    edit: [
      'validation/importer.ts',
      'await store.setMain(change.ancestor.height + 1, blocks,',
      'if (change.reverted.length < 3) await store.setMain(change.ancestor.height + 1, blocks,',
    ],
  },
  'stops-voting': {
    what: 'a validator votes no more once it has skipped three checkpoints',
    edit: [
      'production/voter.ts',
      'const depth = this.#depthNow()',
      'if (this.#last && vote.target.height > this.#last.message.target.height + 3 * this.#chain.genesis.checkpointInterval) return\n        const depth = this.#depthNow()',
    ],
  },
}
