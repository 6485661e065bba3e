// The planner against a model of a module that it knows nothing about: an auction house, names and shared payments.
import { expect, test } from 'vitest'
import { labelsNeededBy, replacePlaceholders } from '../../../api/workload/draft-placeholders.ts'
import type { Draft, DraftValue, GeneratorOptions } from '../../../api/workload/generator.ts'
import { BANK_SEND, catalogOf, MESSAGE_INTERFACE } from './catalog.ts'
import { asItems, isTyped, type MessageFields, ProtoCodec, textAt, valuesAt } from './codec.ts'
import { Knowledge } from './knowledge.ts'
import { MessagePlanner } from './planner.ts'
import type { ProtoField, ProtoSchema, ProtoShape } from './schema.ts'
import { atTopOf, slotOf, slotValuesOf } from './slots.ts'

const PACKAGE = 'team.house.v1.'
/** Few fields have annotations, as in many modules. A star marks a list. */
const SHAPES = {
  MsgOpenAuction: 'creator:string title:string reserve:Coin duration:uint64',
  MsgOpenAuctionResponse: 'id:uint64',
  MsgPlaceBid: 'bidder:string auction_id:uint64 amount:Coin',
  MsgWithdrawBid: 'bidder:string auction_id:uint64',
  MsgPause: 'creator:string id:uint64',
  MsgResume: 'creator:string id:uint64',
  MsgClaim: 'claimer:string auction:uint64',
  MsgRegister: 'owner:string name:string expires_at:int64',
  MsgGive: 'owner:string name:string new_owner:string',
  MsgRelease: 'owner:string name:string',
  MsgSplit: 'sender:string mode:string parts:*Part',
  Part: 'payee:string percent:uint32',
  QueryAuctionRequest: 'id:uint64',
}
const MESSAGES = Object.keys(SHAPES).filter(name => /^Msg(?!.*Response)/.test(name))

function shapeOf(name: string, fields: string): [string, ProtoShape] {
  const parsed = fields.split(' ').map((text, index): ProtoField => {
    const [fieldName = '', star, type = ''] = text.split(/:(\*?)/)
    const typeName = type === 'Coin' ? 'cosmos.base.v1beta1.Coin' : PACKAGE + type
    const kind = /^[a-z]/.test(type) ? { kind: type as ProtoField['kind'] } : { kind: 'message' as const, typeName }
    return { name: fieldName, number: index + 1, isRepeated: star === '*', isRequired: true, ...kind }
  })
  return [
    name,
    {
      name,
      fields: parsed,
      signers: parsed.slice(0, Number(MESSAGES.includes(name.slice(PACKAGE.length)))).map(each => each.name),
    },
  ]
}

const methods = [
  ...MESSAGES.map(name => ({
    name: `${PACKAGE}Msg.${name.slice(3)}`,
    input: PACKAGE + name,
    output: `${PACKAGE}${name}Response`,
  })),
  { name: `${PACKAGE}Query.Auction`, input: `${PACKAGE}QueryAuctionRequest`, output: '' },
]
const schema: ProtoSchema = {
  shapes: new Map([
    ...Object.entries(SHAPES).map(([name, fields]) => shapeOf(PACKAGE + name, fields)),
    shapeOf('cosmos.base.v1beta1.Coin', 'denom:string amount:string'),
  ]),
  enums: new Map(),
  methods: new Map(methods.map(method => [method.name, method])),
}
const accounts = Array.from({ length: 11 }, (_, index) => `team1${String(index).padStart(38, 'q')}`)

interface Thing {
  readonly owner: string
  readonly end: number
  readonly price?: number
  readonly bidders?: readonly string[]
  /** The messages that have changed it. */
  readonly past: string
}

/** Runs the planner at ten transactions a block, and returns the situations that it has reached, each with its first block. */
function explore(seed: string, blocks: number, options: GeneratorOptions = {}) {
  const catalog = catalogOf(
    { schema, implementations: new Map([[MESSAGE_INTERFACE, MESSAGES.map(name => PACKAGE + name)]]) },
    options,
    false,
  )
  const lists = { account: accounts, operator: [], validator: [] }
  const holdings = accounts.map(() => [{ denom: 'stake', amount: '1000000000' }])
  const view = {
    prefix: 'team',
    denom: 'stake',
    lists,
    modules: new Map([['house', `team1${'m'.repeat(38)}`]]),
    holdings,
  }
  const shown = new Map<string, string>()
  const planner = new MessagePlanner({
    catalog,
    options,
    view,
    codec: new ProtoCodec(schema),
    shownBy: () => undefined,
  })
  const state = new Map<string, Thing>()
  const reached = new Map<string, number>()
  const drafts: Draft[] = []
  /** What a module with a careless cache would remember: the last change that was not committed. */
  const traces = new Map<string, string>()
  let height = 0
  let auctions = 0

  const reach = (situation: string, isReached: unknown) => isReached && reached.getOrInsert(situation, height)
  function demand(condition: unknown, error: string): asserts condition {
    if (!condition) throw new Error(error)
  }

  function execute(type: string, fields: MessageFields, writes: Map<string, Thing>): MessageFields {
    const text = (path: string) => textAt(fields, path)
    const signer = String(Object.values(fields)[0])
    const key =
      type === 'MsgOpenAuction'
        ? String(auctions + writes.size)
        : text('id') + text('auction_id') + text('auction') + text('name')
    const thing = writes.get(key) ?? state.get(key)
    const write = (changes: Partial<Thing>) =>
      writes.set(key, { owner: signer, end: 0, ...thing, ...changes, past: `${thing?.past ?? ''} ${type.slice(3)}` })
    if (type === 'MsgOpenAuction') {
      demand(
        text('reserve.denom') === 'stake' && Number(text('reserve.amount')) >= 100,
        'the reserve must be at least 100stake',
      )
      demand(Number(text('duration')) > 0 && Number(text('duration')) <= 100, 'invalid duration')
      write({ end: height + Number(text('duration')), price: Number(text('reserve.amount')), bidders: [] })
      return { id: key }
    }
    if (type === 'MsgSplit') {
      demand(
        ['exact', 'rounded'].includes(text('mode')),
        `unknown mode "${text('mode')}": must be one of exact, rounded`,
      )
      demand(
        valuesAt(fields, 'parts.percent').reduce((sum: number, each) => sum + Number(each), 0) === 100,
        'bad total',
      )
      reach(
        'a split among several, one of them a module',
        valuesAt(fields, 'parts').length > 1 && JSON.stringify(fields).includes('mmm'),
      )
      return {}
    }
    if (type === 'MsgRegister') {
      demand(/^[a-z0-9]{3,}$/.test(key) && (!thing || thing.end <= height), 'the name is taken')
      demand(Number(text('expires_at')) > 1e9 + height, 'it is in the past')
      write({ owner: signer, end: Number(text('expires_at')) - 1e9 })
      return {}
    }
    const { bidders = [], price = 0, owner, end = 0, past = '' } = thing ?? {}
    demand(thing && 'name' in fields === !thing.bidders, `${key} not found`)
    demand(type === 'MsgClaim' ? end <= height && bidders.at(-1) === signer : end > height, 'not at this time')
    demand(/Bid|Claim/.test(type) || owner === signer, 'unauthorized')
    demand(past.endsWith('Pause') === (type === 'MsgResume') && !past.endsWith('Claim'), 'wrong state')
    if (type === 'MsgPlaceBid') {
      demand(text('amount.denom') === 'stake' && Number(text('amount.amount')) >= price, 'too low')
      demand(Number(text('amount.amount')) <= 1e9, 'insufficient funds')
      write({ price: Number(text('amount.amount')), bidders: [...bidders, signer] })
    } else if (type === 'MsgWithdrawBid') {
      demand(bidders.includes(signer), 'no bid')
      write({ bidders: bidders.filter(each => each !== signer) })
    } else write(type === 'MsgGive' ? { owner: text('new_owner') } : type === 'MsgRelease' ? { end: height } : {})
    return {}
  }

  function carryOut({ label, action, content }: Draft): void {
    const filled = replacePlaceholders(content, (each, text) => {
      if (each.kind === 'item') return accounts[each.index] ?? text
      if (each.kind === 'shown') return shown.get(`${each.label}.${each.name}`) ?? text
      return String(each.kind === 'height' ? height + each.offset : 1e9 + height + each.offsetMs / 1_000)
    })
    if (action === 'query') {
      traces.set(textAt(filled, 'id'), 'query')
      planner.learn(label, { filled: [filled], shown: [] })
      return
    }
    const messages = asItems(JSON.parse(JSON.stringify(filled.messages).replaceAll(' in s"', '"'))).filter(isTyped)
    const writes = new Map<string, Thing>()
    const values = []
    let error: string | undefined
    for (const [index, { '@type': type, ...fields }] of messages.entries()) {
      try {
        demand(type !== BANK_SEND, 'insufficient funds')
        const prefix = index === 0 ? '' : `message${index + 1}.`
        const response = slotValuesOf(schema, `${type}Response`, execute(type.slice(PACKAGE.length), fields, writes))
        values.push(response.map(value => ({ ...value, path: prefix + value.path })))
      } catch (thrown) {
        error = `message index: ${index}: ${(thrown as Error).message}`
        break
      }
    }
    for (const { path, text } of values.flat()) shown.set(`${label}.${path}`, text)
    for (const [key, thing] of writes) {
      const last = thing.past.split(' ').at(-1)
      if (error || action) traces.set(key, `${action ?? 'rollback'} ${last}`)
      else commit(key, thing, `${traces.get(key)}, ${last}`)
    }
    planner.learn(label, { error, filled: messages, shown: values })
  }

  function commit(key: string, thing: Thing, afterTrace: string): void {
    if (thing.bidders) auctions = Math.max(auctions, Number(key) + 1)
    state.set(key, thing)
    traces.delete(key)
    reach('a bid after a simulated pause', afterTrace === 'simulate Pause, PlaceBid')
    reach('a bid after a query', afterTrace === 'query, PlaceBid')
    reach('a release after a gift that was rolled back', afterTrace === 'rollback Give, Release')
    reach('a bid that is withdrawn after a pause', /PlaceBid.*Pause Resume.*WithdrawBid/.test(thing.past))
    reach('a claim after a withdrawal', /WithdrawBid.*Claim/.test(thing.past))
    reach('a name that is given away, released and taken again', /Give Release Register/.test(thing.past))
  }

  for (; height < blocks; height++) {
    const request = { seed: `${seed} ${height}`, count: 10, firstLabel: drafts.length }
    const proposed = planner.propose(request, {
      now: { height, timeMs: 1_000 * height },
      mayPropose: false,
      stakePerMessage: 1n,
    })
    drafts.push(...proposed)
    for (const draft of proposed) carryOut(draft)
    const ending = [...state.values()].filter(({ end, bidders }) => bidders && end === height + 1)
    reach('two auctions with bids end in one block', ending.filter(({ bidders }) => bidders?.length).length > 1)
    reach(
      'an auction ends with three bidders',
      ending.some(({ bidders }) => new Set(bidders).size > 2),
    )
    reach(
      'an auction ends whose only bid was withdrawn',
      ending.some(({ past }) => past === ' OpenAuction PlaceBid WithdrawBid'),
    )
    reach(
      'an auction with a bid ends while it is paused',
      ending.some(({ past }) => /PlaceBid.*Pause$/.test(past)),
    )
  }
  return { reached, drafts }
}

// Some seeds miss one situation, so compare several before you take a failure for a regression.
test('reaches situations that take up to five particular transactions within 6,000', {
  tags: 'full',
  timeout: 600_000,
}, () => {
  expect([...explore('c', 600).reached.keys()].toSorted()).toEqual([
    'a bid after a query',
    'a bid after a simulated pause',
    'a bid that is withdrawn after a pause',
    'a claim after a withdrawal',
    'a name that is given away, released and taken again',
    'a release after a gift that was rolled back',
    'a split among several, one of them a module',
    'an auction ends whose only bid was withdrawn',
    'an auction ends with three bidders',
    'an auction with a bid ends while it is paused',
    'two auctions with bids end in one block',
  ])
})

test('makes the same drafts from the same seed, with placeholders for the ids', () => {
  const { drafts } = explore('b', 20)
  expect(explore('b', 20).drafts).toEqual(drafts)
  expect(JSON.stringify(drafts)).toMatch(/"auction_id":"\{\d+\.id\}"/)
})

test('keeps to the values and the exclusions of the file', () => {
  const { drafts } = explore('c', 20, { exclude: ['MsgP*'], values: { 'MsgOpenAuction.reserve.amount': [123] } })
  const messages = drafts.flatMap(({ content }) => asItems(content.messages))
  expect(new Set(valuesAt(messages, 'reserve.amount'))).toEqual(new Set([123]))
  expect(valuesAt(messages, '@type').filter(type => String(type).includes('.MsgP'))).toEqual([])
})

test('never guesses an id once a transaction has shown one, so that each draft still names its object when others are left out', () => {
  const { drafts } = explore('d', 40)
  const firstUse = drafts.findIndex(({ content }) => /\{\d+\.id\}/.test(JSON.stringify(content)))
  // Those that were planned before may still be in the queue.
  const later = drafts.slice(firstUse + 100).map(({ content }) => content)
  const ids = ['id', 'messages.id', 'messages.auction_id', 'messages.auction'].flatMap(path => valuesAt(later, path))
  expect(ids.length).toBeGreaterThan(100)
  expect(ids.filter(id => /^[1-9]\d{0,3}$/.test(String(id)))).toEqual([])
})

test('refers to the transaction that has made an object, and not to a simulation that showed the same id', () => {
  const { drafts } = explore('e', 60)
  const simulated = new Set(drafts.flatMap(({ label, action }) => (action === 'simulate' ? label : [])))
  // This model executes each draft at once. The id of a simulation is a real one as soon as the next auction has been opened.
  const openings = drafts.filter(({ action, type }) => !action && type.endsWith('MsgOpenAuction'))
  const stale = drafts.flatMap(draft =>
    labelsNeededBy(draft).filter(
      label =>
        simulated.has(label) && openings.filter(each => each.label > label && each.label < draft.label).length > 8,
    ),
  )
  expect(stale).toEqual([])
})

test('soon sends a message that has worked again with a number at its bound', () => {
  const { drafts } = explore('f', 20)
  const messages = drafts.flatMap(({ content }) => asItems(content.messages))
  const atBound = messages.filter(message => textAt(message, 'duration') === String(2n ** 64n - 1n))
  const withoutDuration = (message: DraftValue) => JSON.stringify({ ...(message as MessageFields), duration: '' })
  const others = new Set(messages.filter(message => !atBound.includes(message)).map(withoutDuration))
  expect(atBound.filter(message => others.has(withoutDuration(message))).length).toBeGreaterThan(1)
})

test('gives a new name to a creating message that it sends again with a number at its bound', () => {
  const { drafts } = explore('f', 20, { exclude: MESSAGES.filter(name => name !== 'MsgRegister') })
  const messages = drafts.flatMap(({ content }) => asItems(content.messages))
  const atBound = messages.filter(message => textAt(message, 'expires_at') === String(-(2n ** 63n)))
  const firstUses = atBound.filter(
    message => messages.find(other => textAt(other, 'name') === textAt(message, 'name')) === message,
  )
  expect(firstUses.length).toBeGreaterThan(0)
})

test.each([
  ['MsgUseTicket', 'ticket_id', '{41.ticket_id}'],
  ['MsgUseTicket', 'id', '{41.ticket_id}'],
  ['MsgUseTicket', 'ticket', '{41.ticket_id}'],
  ['MsgEnter', 'tickets', '3'],
  ['MsgBuyTickets', 'tickets', '3'],
])('in %s, the number of a known ticket in `%s` is written as %s', (type, field, expected) => {
  const slotsIn = (message: string, name: string) => {
    const [, shape] = shapeOf(PACKAGE + message, `${name}:uint64`)
    return shape.fields.map(each => slotOf(shape, each, atTopOf(shape.name)))
  }
  const lists = { account: accounts, operator: [], validator: [] }
  const knowledge = new Knowledge(schema, { prefix: 'team', denom: 'stake', lists, modules: new Map(), holdings: [] })
  const [name, input] = shapeOf(`${PACKAGE}MsgIssueTicket`, 'owner:string')
  const call = { name, input, output: '', module: 'house', keys: [] }
  const shown = slotsIn('MsgIssueTicketResponse', 'ticket_id').map(slot => ({ ...slot, path: 'ticket_id', text: '3' }))
  const attempt = { call, signer: 1, at: { height: 1, timeMs: 0 }, fields: {}, fillings: [] }
  knowledge.noteSuccess(attempt, { label: 41, filled: {}, shown })
  expect(slotsIn(type, field).map(slot => knowledge.referenceToMaker('house', slot, '3'))).toEqual([expected])
})
