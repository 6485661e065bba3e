// The answers go through the runner's book, as in a run.
import { NULL_ANSWER, type QuestionTry } from '../../../api/observing/answers.ts'
import { type RecordChange, restarted, testnet } from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { AnswerBook } from '../../workload/answers/book.ts'

interface Said {
  readonly value: unknown
  readonly node?: string
  readonly kind?: string
  readonly build?: string
  readonly block?: string | undefined
  readonly height?: number
}

const receipt = { gasUsed: '0x5208', logs: [{ logIndex: '0x2' }] }
const right: Said = { node: 'a', value: receipt }

/** The nodes give these answers about one receipt, a second apart. */
const answering =
  (...all: Said[]): RecordChange =>
  run => {
    const book = new AnswerBook()
    const checks = all.map(({ value, node = 'b', kind = 'receipt', build = 'v1', ...place }, index) => {
      const at = 10_000 + 1_000 * index
      const subject = { name: 'the receipt of 0xaa', block: 'm5', height: 5, ...place }
      const answer = { ...subject, kind, request: `${kind} ["0xaa"]`, json: JSON.stringify(value) }
      return { node, build, start: at, end: at, blocks: 1, ...book.add([answer], { node, build, at }) }
    })
    run.answerChecks = [...(run.answerChecks ?? []), ...checks]
  }
const agreeing = answering(right, { value: receipt })

/** The node is asked once a second in this time. */
const asked =
  (
    node: string,
    from: number,
    to: number,
    fields: (second: number) => Partial<QuestionTry>,
    build = 'v1',
  ): RecordChange =>
  run => {
    for (let at = from; at < to; at += 1_000) {
      const question = { kind: 'results', isKept: true, isRepeated: false, height: at / 1_000, depth: 5 }
      const tries = [{ ...question, ...fields(at / 1_000) }]
      run.answerChecks!.push({ node, build, start: at, end: at + 10, blocks: 1, agreed: 0, tries })
    }
  }
const servedEarly = (fields: Partial<QuestionTry> = {}) => asked('a', 8_000, 10_000, () => fields)
const failsLate = (fields: Partial<QuestionTry> = {}, build = 'v1') =>
  asked('a', 47_000, 59_000, () => ({ error: 'handler crashed', ...fields }), build)
const state = { isKept: false }
const peerServes = asked('b', 8_000, 10_000, () => state)
const keepsNoResults = failsLate({ error: 'node is not persisting finalize block responses' })
const apart: RecordChange = run => void Object.assign(run.testnet.nodes[0]!, { group: 'other' })
const pruning = testnet({ prunes: true })
const retaining = (lasts: number) =>
  testnet({ prunes: true, calendar: [{ name: 'retained-blocks', unit: 'blocks', lasts }] })
const gone = { error: 'height 47 is not available' }
const changedAnswer = (requests: string[]): RecordChange =>
  testnet({ knownBugs: [{ symptom: 'changed-answer', versions: ['*'], requests, issue: 'https://example.org/1' }] })
const otherGas: Said = { value: { ...receipt, gasUsed: '0x0' } }

testFinding('answers', [
  ['a chain without questions has no finding', 'absent', ''],
  ['equal answers', 'passed', '1 answer agreed', agreeing],
  ['a single answer tests nothing', 'untested', 'the run had no answer to check', answering(right)],
  [
    'another value at another node',
    'proof',
    'two answers about the receipt of 0xaa in block 5 differ in `logs[0].logIndex`: a answered receipt with "0x2", and b with "0x34"',
    answering(right, { value: { ...receipt, logs: [{ logIndex: '0x34' }] } }),
  ],
  [
    'another value later',
    'proof',
    'a answered receipt with "0x5208", and later with "0x0"',
    answering(right, { ...otherGas, node: 'a' }),
  ],
  [
    'another value in another kind of request',
    'proof',
    'a answered receipt with a list of 1, and receipts with a list of 0',
    answering(right, { node: 'a', kind: 'receipts', value: { ...receipt, logs: [] } }),
  ],
  ['another value in another build', 'proof', '`gasUsed`', answering(right, { ...otherGas, build: 'v2' })],
  [
    'a missing field',
    'proof',
    '"0x5208", and b with no such field',
    answering(right, { value: { logs: receipt.logs } }),
  ],
  ['another notation', 'proof', '21000', answering(right, { value: { ...receipt, gasUsed: 21_000 } })],
  [
    'a long value is shown where it differs',
    'proof',
    /with …0+1", and b with …0+2"/,
    answering({ node: 'a', value: `${'0'.repeat(500)}1` }, { value: `${'0'.repeat(500)}2` }),
  ],
  [
    'further fields and other notations of another build are one remark',
    'passed',
    'different builds, as on a, b, differ in additional fields or in formatting: `gasUsed` of receipt, `root` of receipt',
    answering(right, { build: 'v2', value: { ...receipt, gasUsed: 21_000, root: null } }),
  ],
  [
    'the nodes of the second build must agree in their further fields',
    'proof',
    'differ in `root`: b answered',
    answering(
      right,
      { build: 'v2', value: { ...receipt, root: '0x1' } },
      { node: 'c', build: 'v2', value: { ...receipt, root: '0x2' } },
    ),
  ],
  [
    'further fields in another kind of request',
    'passed',
    /^1 answer agreed[^\n]*$/,
    answering(right, { kind: 'receipts', value: { ...receipt, root: null } }),
  ],
  [
    'the further fields of two other builds must agree too',
    'proof',
    'differ in `root`: b answered',
    answering(
      right,
      { build: 'v2', value: { ...receipt, root: '0x1' } },
      { node: 'c', build: 'v3', value: { ...receipt, root: '0x2' } },
    ),
  ],
  ['an answer that has become empty', 'proof', 'a list of 0', answering({ node: 'a', value: [1] }, { value: [] })],
  [
    'the same on a chain that prunes',
    'passed',
    '1 answer',
    agreeing,
    testnet({ prunes: true }),
    answering({ node: 'a', value: [1] }, { value: [] }),
  ],
  ['another block has other answers', 'passed', '1 answer', agreeing, answering(right, { ...otherGas, block: 'r5' })],
  [
    'a height stands for its only block',
    'proof',
    'in block 5',
    answering({ ...right, block: undefined }, { ...otherGas, block: undefined }),
  ],
  [
    'a height with two blocks stands for neither',
    'passed',
    '1 answer',
    agreeing,
    answering({ ...right, block: undefined, height: 22 }, { ...otherGas, block: undefined, height: 22 }),
  ],
  [
    'nor does a height that the run never saw, after a restart that may keep nothing',
    'passed',
    '1 answer',
    agreeing,
    answering({ ...right, block: undefined, height: 900 }, { ...otherGas, block: undefined, height: 900 }),
    testnet({ survivesCrash: 'nothing' }),
    restarted(['b'], 10_500),
  ],
  ['a known bug of this request', 'absent', '', answering(right, otherGas), changedAnswer(['receipt'])],
  ['a known bug of another request', 'proof', '`gasUsed`', answering(right, otherGas), changedAnswer(['logs'])],

  [
    'a question that keeps failing',
    'promise',
    'a failed every results for 11.0 s',
    agreeing,
    servedEarly(),
    failsLate(),
  ],
  [
    'one old block that keeps failing',
    'promise',
    'a failed results about block 3 for',
    agreeing,
    asked('a', 46_500, 59_000, () => ({})),
    failsLate({ height: 3, isRepeated: true }),
  ],
  [
    'a new block that is older than the nodes keep',
    'passed',
    '1 answer',
    agreeing,
    retaining(5),
    servedEarly(),
    failsLate(gone),
  ],
  [
    'one that they should still have',
    'promise',
    'not available',
    agreeing,
    retaining(10),
    servedEarly(),
    failsLate(gone),
  ],
  [
    'an old block that a pruning chain has dropped',
    'passed',
    '1 answer',
    agreeing,
    testnet({ prunes: true }),
    servedEarly(),
    failsLate({ height: 3, isRepeated: true }),
  ],
  [
    'an old block beyond the depth of the index',
    'passed',
    '1 answer',
    agreeing,
    testnet({ indexDepth: 5 }),
    servedEarly(),
    failsLate({ isById: true }),
  ],
  [
    'one within that depth',
    'promise',
    'handler crashed',
    agreeing,
    testnet({ indexDepth: 6 }),
    servedEarly(),
    failsLate({ height: 3, isById: true, isRepeated: true }),
  ],
  [
    'a question that needs no index',
    'promise',
    'handler crashed',
    agreeing,
    testnet({ indexDepth: 0 }),
    servedEarly(),
    failsLate({ height: 3, isRepeated: true }),
  ],
  ['a node that keeps less than its group', 'promise', 'not persisting', agreeing, peerServes, keepsNoResults],
  [
    'the same where others have set the nodes up',
    'passed',
    '1 answer',
    agreeing,
    testnet({ lacks: { members: { reason: 'others have made it', fix: 'none' } } }),
    peerServes,
    keepsNoResults,
  ],
  [
    'another group that gives null for what it lacks',
    'passed',
    '1 answer',
    agreeing,
    apart,
    peerServes,
    failsLate({ ...state, error: NULL_ANSWER }),
  ],
  [
    'a crash whose words are those of pruning',
    'promise',
    'index out of range',
    agreeing,
    pruning,
    servedEarly(state),
    failsLate({ ...state, error: 'panic: runtime error: index out of range [3] with length 3' }),
  ],
  ['a question that the client does not know', 'passed', '1 answer', agreeing, failsLate()],
  ['a question that its next build does not know', 'passed', '1 answer', agreeing, servedEarly(), failsLate({}, 'v2')],
  [
    'a state that only another group serves',
    'promise',
    'handler crashed',
    agreeing,
    apart,
    peerServes,
    failsLate(state),
  ],
  [
    'the same if the node says that it keeps none',
    'passed',
    '1 answer',
    agreeing,
    apart,
    peerServes,
    failsLate({ ...state, error: 'historical state is not available' }),
  ],
  ['a state that only its group serves', 'promise', 'handler crashed', agreeing, peerServes, failsLate(state)],
  [
    'a state that a pruning group serves',
    'promise',
    'handler crashed',
    agreeing,
    pruning,
    peerServes,
    failsLate(state),
  ],
  [
    'a state that a pruning chain says it has dropped',
    'passed',
    '1 answer',
    agreeing,
    pruning,
    servedEarly(state),
    failsLate({ ...state, error: 'failed to load state at height 47; version does not exist' }),
  ],
  ['the state of new blocks', 'promise', 'handler crashed', agreeing, servedEarly(state), failsLate(state)],
  ['a deeper state than ever', 'passed', '1 answer', agreeing, servedEarly(state), failsLate({ ...state, depth: 6 })],
  [
    'the state of an old block',
    'passed',
    '1 answer',
    agreeing,
    servedEarly(state),
    failsLate({ ...state, isRepeated: true }),
  ],
  [
    'a request of the file that no node answers',
    'untested',
    'no node answered `results` (handler crashed); correct the request',
    agreeing,
    failsLate({ isListed: true }),
  ],
  [
    'a node that cannot be asked',
    'untested',
    'c could not be asked about blocks (HTTP 502)',
    agreeing,
    run =>
      void run.answerChecks!.push({
        node: 'c',
        build: '',
        start: 0,
        end: 0,
        blocks: 0,
        agreed: 0,
        problem: 'HTTP 502',
      }),
  ],
])
