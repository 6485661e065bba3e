// How far apart in time many agents begin a cut when the runner gives all of them the same start. Each agent is in its own
// network namespace, and the requests come from another one.
import { CommonStart } from '../../operator/agents/common-start.ts'
import { Endpoint } from '../agent/endpoint.ts'
import { makeWire } from '../agent/namespaces.ts'
import { RunningAgent } from '../agent/running-agent.ts'
import { bothWays, rowTo } from '../agent/traffic.ts'
import { until } from '../cluster/until.ts'
import { takeInSilence, watchCut } from './cut-watch.ts'
import { type BenchOptions, median, type Row } from './row.ts'

const ROUNDS = 5
const LEASE_MS = 10_000

export async function skew(agents: number, { say }: BenchOptions): Promise<Row> {
  await using wire = await makeWire(agents + 1)
  const [here, ...hosts] = wire.hosts
  const asker = await Endpoint.start(here!)
  const running: RunningAgent[] = []
  const skews: number[] = []
  try {
    for (const host of hosts) running.push(await RunningAgent.start(host, asker))
    const inside = ({ namespace }: { namespace: string }) => ['ip', 'netns', 'exec', namespace]
    for (let round = 0; round < ROUNDS; round++) {
      await Promise.all(hosts.map(host => takeInSilence(inside(host))))
      // Each cuts off the next one, in a ring.
      const next = (index: number) => hosts[(index + 1) % hosts.length]!
      const watches = await Promise.all(hosts.map((host, index) => watchCut(inside(host), next(index).v4)))
      const start = new CommonStart(agents)
      const answers = await Promise.all(
        running.map((agent, index) => {
          const row = rowTo('cut', next(index), bothWays)
          return agent.put(`skew-${round}`, [row], LEASE_MS, start.of(row))
        }),
      )
      if (answers.some(({ status }) => status !== 200)) throw new Error(`an agent refused: ${JSON.stringify(answers)}`)
      await until('all have cut', { withinMs: LEASE_MS, everyMs: 20 }, () =>
        watches.every(({ cutAt }) => cutAt !== undefined),
      )
      const times = watches.map(({ cutAt }) => cutAt!)
      skews.push(Math.max(...times) - Math.min(...times))
      say(`${agents} agents: ${skews.at(-1)!.toFixed(1)} ms from the first to the last`)
      await Promise.all(running.map(agent => agent.end(`skew-${round}`)))
      for (const watch of watches) watch.close()
    }
  } finally {
    for (const agent of running) await agent.stop()
    await asker.stop()
  }
  return {
    name: `first to last of ${agents} agents to refuse a packet`,
    value: median(skews),
    unit: 'ms',
    aim: '<= 50 ms',
    note: `median of ${ROUNDS}, ${Math.max(...skews).toFixed(1)} at most; tried every 2 ms`,
  }
}
