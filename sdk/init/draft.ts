// Decides the values of the Testnet that `trellis init` writes for one chain. Each value comes from a flag, or else
// from the *findings*, which are what `init` has observed of the nodes, or else from a question with a guess. `signs`
// are the findings that point to a kind of consensus.
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import { describeApi } from '../../clients/families/specs.ts'
import type { ConsensusKind, Payer } from '../../clients/observer/study/api-study.ts'
import { secondsText } from '../../foundation/text/format.ts'
import { UsageError } from '../errors.ts'
import { validSettings } from './calendar.ts'
import type { BlockInterval, ChainFindings, StudiedNode } from './findings.ts'
import { type Asker, consensusKinds, crashPromises, type InitAnswers } from './questions.ts'
import type { SecretPlaces } from './secret-places.ts'
import type { NodeSelection } from './source.ts'

const NAMED_VALIDATOR = /valid|miner|sealer|signer|producer/i
const NAMED_OTHER = /rpc|full|observer|watcher|sentry|seed|boot|archive|follower|replica/i
/** It takes at least this many blocks to see that validators take turns. */
const LEAST_TURNS = 3
/**
 * This is the quorum for a chain on which exactly two thirds of the votes are enough. A block needs more votes than the
 * quorum, so the value is a little lower. It is correct for up to 150 validators.
 */
const BELOW_TWO_THIRDS = '66/100'

/** A value for the file. Its note begins with `found:` or `guessed:`, and is absent if the user gave the value. */
export interface Noted<Value = unknown> {
  readonly value: Value
  readonly note?: string | undefined
}

export interface ChainDraft extends Omit<ChainFindings, 'payer'> {
  readonly name: string
  /** Holds the settings by their paths below `spec.chain`. */
  readonly settings: ReadonlyMap<string, Noted>
  /** These are the names of the nodes that make blocks. */
  readonly validators: Noted<readonly string[]>
  /** Whether a run can tell which node has made a block. */
  readonly namesProducers: boolean
  readonly payer: Payer | undefined
  /** Whether the user gave a key whose account has no funds. */
  readonly hasEmptyAccount: boolean
}

interface DraftTerms {
  readonly name: string
  readonly selection: NodeSelection
  readonly answers: InitAnswers
  readonly ask: Asker
  readonly places: SecretPlaces
}

const found = <Value>(value: Value, why: string): Noted<Value> => ({ value, note: `found: ${why}` })
const guessed = <Value>(value: Value, why: string): Noted<Value> => ({ value, note: `guessed: ${why}` })

/**
 * Drafts the Testnet of one chain, and asks what is still unknown. @throws UsageError if a flag does not fit the chain
 */
export async function draftChain(findings: ChainFindings, terms: DraftTerms): Promise<ChainDraft> {
  const { api, nodes, blocks } = findings
  const consensus = await settleConsensus(findings, terms)
  const validators = await settleValidators(findings, terms)
  const namesProducers = canNameProducers(findings, validators.value)
  const settings = new Map<string, Noted>()
  for (const [path, value] of Object.entries(nodes[0].node?.settings ?? {}))
    settings.set(path, found(value, 'the API says so'))
  for (const [path, { value, why }] of Object.entries(api?.settings ?? {})) settings.set(path, guessed(value, why))
  for (const { path, value, evidence } of validSettings(findings.periods ?? []))
    settings.set(path, found(value, evidence))
  if (consensus) for (const entry of promisesOf(consensus, findings, namesProducers)) settings.set(...entry)

  const usual = { ...promisesOfProtocol[api?.standard ?? 'exec'], ...describeApi(api?.standard).weakens?.(false) }
  const promised = <Field extends 'finality' | 'blocks'>(field: Field) =>
    settings.get(`promises.${field}`)?.value ?? usual[field]
  // A few blocks say little about the mean interval of a lottery, and each run measures it anyway.
  if (blocks?.interval && promised('blocks') !== 'lottery' && !settings.has('blockInterval'))
    settings.set('blockInterval', notedInterval(blocks.interval))
  const isUndeclared = !api?.preset && (!api || usual.survivesCrash === 'unknown')
  if (isUndeclared || terms.answers.survivesCrash)
    settings.set('promises.survivesCrash', await settleCrashPromise(promised('finality') !== 'none', terms))

  const { payer, hasEmptyAccount } = await settlePayer(findings, terms)
  // A lottery chain that does not grow is not waiting for transactions: it makes blocks only on request.
  const isIdle = api?.waitsForTransactions || (blocks?.isGrowing === false && promised('blocks') !== 'lottery')
  if (payer && isIdle) settings.set('promises.emptyBlocks', guessed(false, 'it makes blocks only for transactions'))
  return { ...findings, name: terms.name, settings, validators, namesProducers, payer, hasEmptyAccount }
}

const notedInterval = ({ ms, isEven }: BlockInterval): Noted =>
  isEven
    ? found(secondsText(ms), 'the times of the newest blocks show it')
    : guessed(secondsText(ms), 'the mean of blocks that came at uneven times')

/** Decides the kind of consensus. Returns undefined if the API or the preset has its own promises. */
async function settleConsensus(
  { api, signs, nodes }: ChainFindings,
  { name, selection, answers, ask }: DraftTerms,
): Promise<Noted<ConsensusKind> | undefined> {
  if (answers.consensus) return { value: answers.consensus }
  if (signs?.isCertain) return found(signs.kind, signs.evidence)
  if (api && (api.preset || promisesOfProtocol[api.standard ?? 'exec'].finality !== 'reported')) return undefined
  // The guess is strict. A wrong guess of finality fails a run and gets corrected, but a wrong guess of no finality
  // would pass without testing for forks.
  const guess =
    nodes.length === 1 && selection.kind === 'compose'
      ? guessed<ConsensusKind>('bft', 'a single node has no rival for its blocks')
      : guessed<ConsensusKind>(signs?.kind ?? 'bft', signs?.evidence ?? 'the strictest promise tests the most')
  const choices = Object.fromEntries(Object.entries(consensusKinds).map(([kind, { meaning }]) => [kind, meaning]))
  const answer = await ask({ text: `Which kind of consensus does ${name} have?`, choices, guess: guess.value })
  return answer ? { value: answer as ConsensusKind } : guess
}

/** Returns the settings that follow from the kind of consensus: finality, quorum, and who makes the blocks. */
function promisesOf({ value, note }: Noted<ConsensusKind>, { signs }: ChainFindings, namesProducers: boolean) {
  const { finality, blocks, quorum } = consensusKinds[value]
  const entries: [string, Noted][] = [['promises.finality', { value: finality, note }]]
  if (quorum) entries.push(['finality.quorum', { value: quorum, note }])
  const count = signs?.validators?.length
  if (value === 'bft' && signs?.acceptsTwoThirds && count && count % 3 === 0) {
    const why = `${signs.evidence}, for which ${(2 * count) / 3} of ${count} votes are enough`
    entries.push(['finality.quorum', found(BELOW_TWO_THIRDS, why)])
  }
  if (blocks !== 'turns') return blocks ? entries.concat([['promises.blocks', { value: blocks, note }]]) : entries
  // Turns are promised only if the blocks show them. A run could never pass with turns that it cannot see, and IBFT can
  // be set to keep its proposer.
  const producers = signs?.isCertain && namesProducers ? signs.producers : []
  const changes = producers.filter((producer, index) => index > 0 && producer !== producers[index - 1]).length
  if (producers.length >= LEAST_TURNS && 2 * changes >= producers.length)
    entries.push(['promises.blocks', found('turns', 'the validators made the blocks in turn')])
  return entries
}

/** Decides which nodes make blocks: from the flag, from the chain, or by a question with a guess from their names. */
async function settleValidators({ nodes, signs }: ChainFindings, { name, answers, ask }: DraftTerms) {
  const all = nodes.map(node => node.name)
  const namesIn = (answer: string): string[] => answer.split(/[\s,]+/).filter(Boolean)
  function problemWith(answer: string): string | undefined {
    const names = namesIn(answer)
    return names.length > 0 && names.every(each => all.includes(each)) ? undefined : `name some of ${all.join(', ')}`
  }
  if (answers.validators !== undefined) {
    const fix = problemWith(answers.validators)
    if (fix) throw new UsageError(`--validators ${answers.validators} has a name that is no node of ${name}`, fix)
    return { value: namesIn(answers.validators) }
  }
  const known = nodes.filter(({ weight }) => weight)
  const open = nodes.filter(({ weight }) => weight === undefined)
  const namesOf = (candidates: readonly StudiedNode[]): string[] => candidates.map(node => node.name)
  const hasAll = signs?.validators?.every(each => known.some(({ validator }) => validator === each))
  if (open.length === 0 || hasAll) return found(namesOf(known), 'the chain says which nodes are its validators')
  if (nodes.length === 1) return guessed(all, 'it is the only node')
  const named = open.filter(node => NAMED_VALIDATOR.test(node.name))
  const unnamed = open.filter(node => !NAMED_OTHER.test(node.name))
  const likely = [named, unnamed, known.length > 0 ? known : open].find(candidates => candidates.length > 0) ?? []
  const guess = namesOf(nodes.filter(node => known.includes(node) || likely.includes(node)))
  const text = `Which nodes of ${name} make blocks? It has ${all.join(', ')}.`
  const answer = await ask({ text, guess: guess.join(','), problemWith })
  return answer
    ? { value: namesIn(answer) }
    : guessed(guess, 'from the names; a node that makes no blocks has `role: full`')
}

/** Tells whether the producer of each block can be matched to a known validator. */
function canNameProducers({ nodes, signs }: ChainFindings, validators: readonly string[]): boolean {
  const validatorNodes = nodes.filter(({ name }) => validators.includes(name))
  if (!validatorNodes.every(({ validator }) => validator)) return false
  // Without a list of validators, a run cannot tell a block of an unknown producer from one whose producer it has
  // missed.
  const known = signs?.validators ?? validatorNodes.map(({ validator }) => validator)
  return signs?.producers.every(producer => producer && known.includes(producer)) ?? true
}

/** Decides which blocks must survive a crash. @throws UsageError if the flag needs a finality that the chain lacks */
async function settleCrashPromise(hasFinality: boolean, { name, answers, ask }: DraftTerms): Promise<Noted> {
  if (answers.survivesCrash === 'finalized' && !hasFinality)
    throw new UsageError(
      `--survives-crash finalized would protect no block, because ${name} has no finality`,
      'write `blocks` or `nothing`',
    )
  const { finalized, nothing } = crashPromises
  const choices = hasFinality ? crashPromises : { blocks: 'every block that the nodes had agreed on remains', nothing }
  const guess = hasFinality ? 'finalized' : 'blocks'
  const text = `What does ${name} promise after its nodes were killed, or lost power?`
  const answer = answers.survivesCrash ?? (await ask({ text, choices, guess }))
  const meaning = hasFinality ? finalized : choices.blocks
  return answer ? { value: answer } : guessed(guess, `${meaning}; write \`nothing\` if the chain does not promise that`)
}

/** Decides who pays for test transactions, and asks for a key if none is known. @throws UsageError */
async function settlePayer(
  { api, payer: seen, payerWith }: ChainFindings,
  { name, selection, answers, ask, places }: DraftTerms,
) {
  const isCopy = selection.kind === 'compose'
  const { payers, paysFromAccounts } = describeApi(api?.standard)
  // The wallet of a Bitcoin node pays, and a preset brings its own transactions.
  let usual: Payer | undefined = api?.preset ? { kind: 'free' } : seen
  if (payers && !paysFromAccounts) usual = { kind: 'node' }
  // Trellis sends nothing to nodes that already run unless it has accounts.
  const payer = isCopy || usual?.kind === 'accounts' ? usual : undefined
  const text = `Which account of ${name} may pay for transactions? Say where its private key or mnemonic is, as fromEnv:NAME or fromFile:PATH, or type it.`
  if (answers.accountKey !== undefined && !payerWith)
    throw new UsageError(`Trellis cannot sign the transactions of ${name} with a key`, 'leave out --account-key')
  const question = { text, guess: '', problemWith: (answer: string) => whyUnreadable(answer, places) }
  const answer = answers.accountKey ?? (payerWith && !payer ? await ask(question) : undefined)
  if (!answer) return { payer, hasEmptyAccount: false }
  const keyPayer = await payerWith?.(places.readAnswer(answer))
  return keyPayer?.kind === 'accounts'
    ? { payer: keyPayer, hasEmptyAccount: false }
    : { payer: undefined, hasEmptyAccount: true }
}

function whyUnreadable(answer: string, places: SecretPlaces): string | undefined {
  try {
    places.readAnswer(answer)
    return undefined
  } catch (error) {
    if (error instanceof UsageError) return `answer again: ${error.message}`
    throw error
  }
}
