// Lists the types of generated transactions for EVM chains. Each has a *scenario*, which writes the *drafts* (unsigned
// transactions) that exercise it. Code is in the notation of assembly.ts, and programs.ts explains its checksum. Pure.

import type { Chance } from '../../../foundation/math/chance.ts'
import { type AccountRole, accountRoles } from './accounts.ts'
import { wordsInAssembly } from './assembly.ts'
import { AUTHORIZATION_FLAWS, type EthereumContent, FLAWS, MAX_BLOBS } from './content.ts'
import { type ContractRole, MORTAL_CREATION, STORE_RANGES, STORE_SLOTS } from './contracts.ts'
import { CREATION, envelopeType } from './features.ts'
import { type Precompile, precompiles, withDamage } from './precompiles.ts'
import { creationOf, LOG_CHECKSUM, type ProgramWriter, RETURN_CHECKSUM, REVERT_WITH_CHECKSUM } from './programs.ts'
import { randomHex, several, sizeBetween, unusedAddress } from './random-values.ts'

export const TRANSFER = 'transfer'
export const DEPLOYMENT = 'contract.create'

/** A program gets this many wei, with which it can pay others. */
const POCKET_WEI = 100
/** The input stays below the 128 KiB that geth's mempool takes. */
const MAX_INPUT_BYTES = 100_000
const ZERO_ADDRESS = `0x${'0'.repeat(40)}`

/** What a scenario works with. All its drafts come from one account, in their order. */
export interface ScenarioStage {
  readonly chance: Chance
  readonly from: number
  readonly writer: ProgramWriter
  /** Addresses that may be called and paid. */
  readonly targets: readonly string[]
  /** The most bytes that one transaction should have. */
  readonly roomBytes: number
  has(feature: string): boolean
  /** Returns a contract that an earlier draft has created, if there is one. */
  known(role: ContractRole): string | undefined
  /** Returns a contract, and first sends its creation if need be. Call it at most once, before `send`. */
  contract(role: ContractRole): string
  /** Sends the creation of a contract, and returns it. Call it before `send`. */
  create(role: ContractRole): string
  /** Adds a draft. `type` is given for a draft that only prepares what the scenario is about. */
  send(content: EthereumContent, type?: string): void
}

export interface Scenario {
  readonly name: string
  /** The features that the chain must have. */
  readonly needs: readonly string[]
  /** The role of the sending account. The default is `plain`. */
  readonly sender?: AccountRole
  play(stage: ScenarioStage): void
}

/** Sends a program as the code of a creation, so that it needs no other draft. It leaves no code behind. */
function run(stage: ScenarioStage, statements: string, gas: number): void {
  stage.send({ data: `0 ${statements} ${LOG_CHECKSUM}`, value: POCKET_WEI, gas })
}

const transferOf = ({ chance, targets }: ScenarioStage): EthereumContent => ({
  to: chance.is(0.2) ? unusedAddress(chance) : chance.pick(targets),
  value: chance.pick([0, 1, sizeBetween(chance, 1, 1_000_000)]),
  gas: 30_000,
})

/** Returns a call that runs generated code if there is any. */
const callOf = (
  stage: ScenarioStage,
  to = stage.known('program') ?? stage.chance.pick(stage.targets),
): EthereumContent => ({
  to,
  value: stage.chance.pick([0, POCKET_WEI]),
  data: `0x${randomHex(stage.chance, stage.chance.pick([1, 4, 36, 100]))}`,
  gas: stage.chance.is(0.1) ? 0 : 400_000,
})

const envelopeScenarios = (['legacy', 'unprotected', 'access-list', 'dynamic-fee'] as const).map(
  (envelope): Scenario => ({
    name: envelopeType(envelope),
    needs: [envelopeType(envelope)],
    play: stage => stage.send({ ...callOf(stage), envelope }),
  }),
)

const precompileScenario = ({ name, address, validInput }: Precompile): Scenario => ({
  name,
  needs: [name],
  play(stage) {
    const { chance, writer } = stage
    const inputOf = (isValid: boolean) => (isValid ? validInput(chance) : withDamage(validInput(chance), chance))
    const gas = 220_000
    if (chance.is(0.2) || !stage.has(CREATION))
      return stage.send({ to: address, data: `0x${inputOf(chance.is(0.7))}`, gas })
    // The receipt has no result of a direct call, so a program logs it. An invalid input uses up the gas of its call.
    const calls = [true, false].map(isValid => writer.callOfPrecompile(address, inputOf(isValid), gas))
    run(stage, calls.join(' '), 2 * gas + 20_000)
  },
})

/** Sends a call that writes some slots of a store contract, and leaves the value `last` in them. */
function writeRange(stage: ScenarioStage, last: number): void {
  const { chance } = stage
  const first = STORE_SLOTS * chance.whole(0, STORE_RANGES - 1)
  const data = wordsInAssembly(first, chance.whole(1, STORE_SLOTS), chance.whole(0, 2), last)
  stage.send({ to: stage.contract('store'), data, gas: STORE_SLOTS * 45_000 })
}

/** Sends a program of nested calls, each of which finishes with one of `ends`. */
function nest(stage: ScenarioStage, ends: readonly string[]): void {
  const { chance, writer } = stage
  const calls = writer.nestedCalls(chance.whole(1, 3), 500_000, () => chance.pick(ends))
  run(stage, calls, 900_000)
}

export const scenarios: readonly Scenario[] = [
  {
    name: TRANSFER,
    needs: [],
    play(stage) {
      if (stage.chance.is(0.5)) stage.send({ ...transferOf(stage), flaw: stage.chance.pick(FLAWS) })
      stage.send(transferOf(stage))
    },
  },
  ...envelopeScenarios,
  {
    name: envelopeType('blob'),
    needs: [envelopeType('blob')],
    sender: 'blobs',
    play(stage) {
      const { chance } = stage
      const withBlobs = (): EthereumContent => ({
        ...callOf(stage),
        envelope: 'blob',
        blobs: several(chance, 1, MAX_BLOBS, () => (chance.is(0.3) ? chance.whole(0, 2) : chance.whole(3, 1_000_000))),
      })
      const order = chance.pick(['single', 'single', 'gap', 'replacement'])
      stage.send({ ...withBlobs(), ...(order === 'gap' && { nonce: 'skip' }) })
      if (order !== 'single') stage.send({ ...withBlobs(), ...(order === 'replacement' && { nonce: 'replace' }) })
    },
  },
  {
    name: envelopeType('delegation'),
    needs: [envelopeType('delegation')],
    play(stage) {
      const { chance, targets } = stage
      const authorizations = several(chance, 1, 3, () => ({
        account: chance.pick(accountRoles.sponsored.indexes),
        to:
          chance.pick([stage.known('program'), stage.known('program'), ZERO_ADDRESS, undefined]) ??
          chance.pick(targets),
        ...(chance.is(0.3) && { isForAnyChain: true }),
        ...(chance.is(0.25) && { flaw: chance.pick(AUTHORIZATION_FLAWS) }),
      }))
      const to = `{account.${chance.pick(authorizations).account}}`
      stage.send({ ...callOf(stage, to), envelope: 'delegation', authorizations })
    },
  },
  {
    name: 'transaction.from-delegated',
    needs: [envelopeType('delegation'), CREATION],
    sender: 'delegating',
    play(stage) {
      const { chance, from } = stage
      const own = `{account.${from}}`
      const authorizations = [{ account: from, to: stage.contract('program') }]
      stage.send({ ...callOf(stage, own), envelope: 'delegation', authorizations }, envelopeType('delegation'))
      if (chance.is(0.7)) return stage.send(callOf(stage, chance.is(0.5) ? own : undefined))
      stage.send({ ...callOf(stage), envelope: 'delegation', authorizations: [{ account: from, to: ZERO_ADDRESS }] })
    },
  },
  {
    name: 'pool.gap',
    needs: [],
    play(stage) {
      several(stage.chance, 1, 3, () => stage.send({ ...transferOf(stage), nonce: 'skip' }))
    },
  },
  {
    name: 'pool.replacement',
    needs: [],
    play(stage) {
      // A transaction that waits behind a gap is still pending when its replacement comes.
      stage.send({ ...callOf(stage), ...(stage.chance.is(0.5) && { nonce: 'skip' }) }, TRANSFER)
      stage.send({ ...callOf(stage), nonce: 'replace' })
    },
  },
  { name: DEPLOYMENT, needs: [CREATION], play: stage => stage.create('program') },
  {
    name: 'contract.create-invalid',
    needs: [CREATION, 'CREATE'],
    play(stage) {
      const { chance, writer } = stage
      // The returned code begins with a reserved byte, is too long, or costs more gas than is left, or the init code
      // reverts.
      const returns = [creationOf('0xef00'), '70000 0 RETURN', '20000 0 RETURN', `0 ${REVERT_WITH_CHECKSUM}`]
      // Or the creation itself is invalid: it sends more wei than any account has, or its init code is too long.
      const operands = chance.pick([`[ ${chance.pick(returns)} ] 0 0`, `[ STOP ] 0 ${2n ** 128n}`, '140000 0 0'])
      const creation = stage.has('CREATE2') && chance.is(0.5) ? `0 ${operands} CREATE2` : `${operands} CREATE`
      run(stage, writer.callOfNew(`${creation} ${RETURN_CHECKSUM}`, 200_000, 'CALL'), 400_000)
    },
  },
  { name: 'contract.call', needs: [CREATION], play: stage => stage.send(callOf(stage, stage.contract('program'))) },
  {
    name: 'contract.destroy',
    needs: [CREATION, 'SELFDESTRUCT'],
    play(stage) {
      const { chance } = stage
      const to = stage.create('mortal')
      const heir = chance.pick([to, unusedAddress(chance), chance.pick(stage.targets)])
      several(chance, 1, 2, () => stage.send({ to, value: chance.whole(0, 1), data: `0x00*12 ${heir}`, gas: 80_000 }))
    },
  },
  {
    name: 'contract.recreate',
    needs: [CREATION, 'CREATE2', 'SELFDESTRUCT'],
    play(stage) {
      const { chance } = stage
      const to = stage.contract('factory')
      const salt = chance.whole(0, 255)
      several(chance, 2, 3, () =>
        stage.send({
          to,
          value: chance.whole(0, 1),
          data: wordsInAssembly(salt, Number(chance.is(0.75))),
          gas: 250_000,
        }),
      )
    },
  },
  {
    name: 'contract.recreate-within',
    needs: [CREATION, 'CREATE2', 'SELFDESTRUCT'],
    play(stage) {
      const { chance, writer } = stage
      const creation = chance.pick([MORTAL_CREATION, '1 0 SSTORE ADDRESS SELFDESTRUCT'])
      const create = `7 [ ${creation} ] 0 0 CREATE2`
      const destroy = `${chance.pick(['DUP1', 'ADDRESS'])} 0 MSTORE 0 0 32 0 0 DUP6 GAS CALL`
      const inspect = 'DUP2 EXTCODESIZE ADD DUP2 BALANCE ADD ADD'
      // Two calls create a contract at the same address, and the first also destroys it. If the first call reverts, the
      // second creation succeeds. Otherwise it collides with the first, which uses up its gas.
      const end = stage.has('REVERT') && chance.is(0.5) ? REVERT_WITH_CHECKSUM : RETURN_CHECKSUM
      const life = writer.callOfNew(`${create} ${destroy} ${inspect} ${end}`, 200_000, 'DELEGATECALL')
      run(stage, `${life} ${writer.callOfNew(`${create} ${RETURN_CHECKSUM}`, 150_000, 'DELEGATECALL')}`, 600_000)
    },
  },
  { name: 'storage.fill', needs: [CREATION], play: stage => writeRange(stage, stage.chance.whole(1, 2)) },
  { name: 'storage.clear', needs: [CREATION], play: stage => writeRange(stage, 0) },
  {
    name: 'storage.transient',
    needs: [CREATION, 'TSTORE'],
    play(stage) {
      const { chance, writer } = stage
      const writes = () => several(chance, 1, 4, () => writer.statementWith('TSTORE')).join(' ')
      const reads = '0 TLOAD ADD 1 TLOAD ADD 2 TLOAD ADD 3 TLOAD ADD'
      const inner = `0 ${reads} ${writes()} ${chance.pick([RETURN_CHECKSUM, REVERT_WITH_CHECKSUM])}`
      run(stage, `${writes()} ${writer.callOfNew(inner, 50_000)} ${reads} 0 0 TSTORE ${reads}`, 250_000)
    },
  },
  { name: 'call.nested', needs: [CREATION, 'CREATE'], play: stage => nest(stage, [RETURN_CHECKSUM, 'STOP']) },
  {
    name: 'call.revert',
    needs: [CREATION, 'CREATE', 'REVERT'],
    play: stage => nest(stage, [REVERT_WITH_CHECKSUM, REVERT_WITH_CHECKSUM, RETURN_CHECKSUM, 'INVALID']),
  },
  {
    name: 'call.out-of-gas',
    needs: [CREATION, 'CREATE'],
    play: stage =>
      run(stage, several(stage.chance, 1, 3, () => stage.writer.callsWithFallingGas(12_000)).join(' '), 900_000),
  },
  {
    name: 'call.exception',
    needs: [CREATION, 'CREATE'],
    play(stage) {
      const { chance, writer } = stage
      run(stage, several(chance, 4, 10, () => writer.callOfNew(writer.exception(), 25_000)).join(' '), 800_000)
    },
  },
  {
    name: 'call.recursion',
    needs: [CREATION, 'CREATE'],
    play(stage) {
      const recursion = `32 0 0 0 0 ADDRESS GAS CALL 0 MLOAD ADD ${RETURN_CHECKSUM}`
      run(stage, stage.writer.callOfNew(recursion, sizeBetween(stage.chance, 10_000, 700_000), 'CALL'), 800_000)
    },
  },
  {
    name: 'program',
    needs: [CREATION, 'ADD'],
    play(stage) {
      const { chance, writer } = stage
      const failures = ['REVERT', 'SELFDESTRUCT']
        .filter(name => stage.has(name))
        .map(name => writer.statementWith(name))
      const end = chance.is(0.3) ? chance.pick([...failures, 'INVALID']) : 'STOP'
      stage.send({
        data: `${writer.body(40)} ${LOG_CHECKSUM} ${end}`,
        value: POCKET_WEI,
        gas: chance.is(0.1) ? 0 : 600_000,
      })
    },
  },
  {
    name: 'data.large-input',
    needs: [],
    play(stage) {
      const { chance } = stage
      const most = Math.min(MAX_INPUT_BYTES, stage.roomBytes)
      const pattern = chance.pick(['00000000', randomHex(chance, 4)])
      const bytes = `0x${pattern}*${Math.floor(sizeBetween(chance, most / 50, most) / 4)}`
      if (chance.is(0.7) || !stage.has(CREATION)) return stage.send({ ...callOf(stage), data: bytes })
      stage.send({ data: `CODESIZE 0 0 CODECOPY CODESIZE 0 KECCAK256 ${LOG_CHECKSUM} STOP ${bytes}`, gas: 100_000 })
    },
  },
  {
    name: 'data.many-logs',
    needs: [CREATION, 'LOG1'],
    play(stage) {
      const { chance, writer } = stage
      const topics = chance.whole(0, 4)
      const times = sizeBetween(chance, 10, 200)
      const log = `GAS 0 MSTORE ${'GAS '.repeat(topics)}${chance.pick([0, 32, 100])} 0 LOG${topics}`
      run(stage, writer.loop(times, log), 3_000 * times)
    },
  },
  ...precompiles.map(precompileScenario),
]
