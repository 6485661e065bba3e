// @module-tag full
// Shows that each planted bug is real: its trigger causes the symptom, and does no harm to the sound chain.
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freePorts } from '../../../cluster/api-tier.ts'
import { lifeBugs } from '../bugs.ts'
import { Network, type NetworkSettings, PORTS_PER_NETWORK, Symptom } from './network.ts'
import { HALT_HEIGHT, type Scenario, scenarios } from './scenarios.ts'

const HEALTHY = 'healthy'
/** A wait runs out only where a symptom is a standstill. All others may take long on a busy machine. */
const PATIENCE_MS = { forStandstill: 3_000, usual: 30_000 }

/** Returns the symptom, or `HEALTHY`. */
async function observe(scenario: Scenario, settings: NetworkSettings): Promise<string> {
  const network = new Network(settings)
  try {
    for (const node of network.validators) node.start()
    await network.growTo(2)
    await scenario.run(network)
    return HEALTHY
  } catch (error) {
    if (error instanceof Symptom) return error.message
    throw error
  } finally {
    await network.remove()
  }
}

test.for(Object.entries(lifeBugs))('%s shows its symptom, and the sound chain does not', async ([name, bug]) => {
  const scenario = scenarios[name]
  if (!scenario) throw new Error(`${name} needs an entry in scenarios.ts`)
  const env = {
    NODE_COMPILE_CACHE: join(tmpdir(), 'life-compile-cache'),
    HALT_HEIGHT: bug.mode === 'coordinated' ? `${HALT_HEIGHT}` : '',
  }
  const ports = await freePorts(2 * PORTS_PER_NETWORK)
  const patienceMs = scenario.symptom.source.includes('stuck') ? PATIENCE_MS.forStandstill : PATIENCE_MS.usual
  const [planted, sound] = await Promise.all([
    observe(scenario, { env: { ...env, BUG: name }, ports, patienceMs }),
    observe(scenario, { env, ports: ports.slice(PORTS_PER_NETWORK), patienceMs: PATIENCE_MS.usual }),
  ])
  expect(planted).toMatch(scenario.symptom)
  expect(sound).toBe(HEALTHY)
})
