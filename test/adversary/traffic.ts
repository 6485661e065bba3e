// A story with thousands of transactions. Many get the odd answers that sound clients were seen to give, and in some
// runs exactly one meets a defect.
import { actsOnProcesses } from '../../chaos/model/traits.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { violation } from './invariants.ts'
import type { SimulatedNode } from './node.ts'
import { aimedStory } from './plot.ts'
import type { Simulation, Story } from './simulation.ts'
import { executionTimes, SimulatedWorkload } from './workload.ts'

const TRANSACTIONS = 2_000
const FAULT_MS = 8_000
/** Blocks after the heal in which every transaction has plainly had its chance, also behind a backlog. */
const AMPLE_BLOCKS = 80

/** What happens to the transaction with this id at this node. It may bring a second one. */
type Episode = (workload: SimulatedWorkload, node: SimulatedNode, id: string, second: string) => void

const refusal = (reason: string) => ({ outcome: 'failed', reason }) as const
const timeout = { outcome: 'unknown', reason: 'timed out' } as const

const ordinary: Episode = (workload, node, id) => {
  workload.send(node, id, { spends: id })
  workload.execute(id, 200)
}

const sound: Record<string, Episode> = {
  'CometBFT, geth, etcd: timed out, and executed later': (workload, node, id) => {
    workload.send(node, id, timeout)
    workload.execute(id, 7_000)
  },
  'timed out and never arrived, which blocks the next nonce': (workload, node, id, second) => {
    workload.send(node, id, timeout)
    workload.send(node, second, { follows: id })
  },
  'all: refused when sent again, because it is pending or mined': (workload, node, id, second) => {
    ordinary(workload, node, id, second)
    workload.send(node, id, refusal('already known'))
  },
  'Litecoin: accepted again while it is pending': (workload, node, id, second) => {
    ordinary(workload, node, id, second)
    workload.send(node, id)
  },
  'Cosmos: refused after a restart, which then takes the same bytes': (workload, node, id, second) => {
    workload.send(node, id, refusal('signature verification failed'))
    ordinary(workload, node, id, second)
  },
  'Cosmos, geth: fails in its block, and uses its nonce': (workload, node, id) => {
    workload.send(node, id, { spends: id })
    workload.execute(id, 200, { failure: 'no funds', spends: id })
  },
  'Cosmos: fails by its sequence, and succeeds in a later block': (workload, node, id) => {
    workload.send(node, id)
    workload.execute(id, 200, { failure: 'code 32' })
    workload.execute(id, 3_000)
  },
  'Cosmos: expires without using its sequence, which blocks the next': (workload, node, id, second) => {
    workload.send(node, id, { spends: id })
    workload.send(node, second, { follows: id })
    workload.execute(id, 200, { failure: 'code 30' })
  },
  'Cosmos: a block lists the loser of a conflict too': (workload, node, id, second) => {
    ordinary(workload, node, id, second)
    workload.send(node, second, { spends: id })
    workload.execute(second, 200, { failure: 'code 32' })
  },
  'geth: unknown to its node, and mined much later': (workload, node, id, second) => {
    ordinary(workload, node, second, id)
    workload.lookUp(node, second, 'pool')
    workload.send(node, id)
    workload.lookUp(node, id, 'nowhere')
    workload.execute(id, 15_000)
  },
  'geth, Bitcoin: a later rival wins': (workload, node, id, second) => {
    workload.send(node, second, { spends: id })
    ordinary(workload, node, id, second)
  },
  'geth, Litecoin: not taken, and another gets its nonce or coin': (workload, node, id, second) => {
    workload.send(node, second, { ...refusal('underpriced'), spends: id })
    ordinary(workload, node, id, second)
  },
}

/** CometBFT accepts one and drops it, while it tells another sender that its mempool is full. */
const overflow: Episode = (workload, node, id, second) => {
  workload.send(node, id)
  workload.send(node, second, { ...refusal('mempool is full'), isPoolFull: true })
}

const flaws = {
  'is lost': (workload, node, id) => workload.send(node, id),
  'is executed twice': (workload, node, id, second) => {
    ordinary(workload, node, id, second)
    workload.execute(id, 2_000)
  },
  'is executed with its rival': (workload, node, id, second) => {
    ordinary(workload, node, id, second)
    workload.send(node, second, { spends: id })
    workload.execute(second, 200)
  },
  'is executed after its refusal': (workload, node, id) => {
    workload.send(node, id, refusal('insufficient funds'))
    workload.execute(id, 200)
  },
} satisfies Record<string, Episode>

export function trafficStory(chance: Chance): Story {
  const flaw = chance.is(0.5) ? chance.pick(Object.keys(flaws) as (keyof typeof flaws)[]) : undefined
  const inject = (simulation: Simulation): void => {
    const { agenda, network, compiled } = simulation
    const workload = new SimulatedWorkload(simulation)
    // The excuses of the first two nodes must not cover the third.
    const [target, crowded, flawed] = network.nodes
    const { traits } = compiled[0]!
    if (actsOnProcesses(traits) && traits.process !== 'pause') workload.send(target!, 'lost-with-its-node')
    const play = (episode: Episode, node: SimulatedNode, id: string) =>
      agenda.after(chance.between(0, FAULT_MS), () => episode(workload, node, id, `${id}-second`))
    for (let serial = 0; serial < TRANSACTIONS; serial++)
      play(chance.is(0.9) ? ordinary : chance.pick(Object.values(sound)), chance.pick(network.nodes), `tx-${serial}`)
    play(overflow, crowded!, 'overflow')
    if (flaw) play(flaws[flaw], flawed!, 'flawed')
  }
  const after = (simulation: Simulation): void => {
    const { findings, rounds, healedAt, record } = simulation
    if (!flaw || !record.steady) return
    const why = `one transaction ${flaw}`
    const grownBy = rounds.at(-1)!.height - (rounds.findLast(({ at }) => at < healedAt)?.height ?? 0)
    const certainty = grownBy >= AMPLE_BLOCKS ? 'plain' : 'true'
    if (flaw === 'is lost') findings.push({ says: 'broken', certainty, why, lastsSince: healedAt })
    else findings.push(violation(executionTimes(simulation).has('flawed') ? 'plain' : 'maybe', why))
  }
  const promises: Story['promises'] = { losesTransactionsOn: ['restart', 'full-mempool'], repeatsTransactions: false }
  return aimedStory(chance, FAULT_MS, { acts: { inject }, after, promises })
}
