// Compares processes, images, a Compose file and attached containers, in an engine of its own; ENGINE=podman chooses rootless Podman.
// `--only` selects among cometbft/EXPERIMENT/WAY, planted/BUG/WAY, start/WAY and killed/WAY. `--trials` sets the rounds of the last two.
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { toolkitImage } from '../../../local/containers/toolkit.ts'
import { chosenEngine, startEngine } from '../../containers/engines.ts'
import { requireFound } from '../../containers/images.ts'
import type { Bench, Row } from '../row.ts'
import { killedRuns } from './killed.ts'
import { cometbftChain } from './networks.ts'
import { sameResults } from './same-results.ts'
import { startTimes } from './start.ts'

export const worlds: Bench = async options => {
  const { program } = requireFound(await goProgram('cometbft', clients.cometbft.module, options.say))
  const own = await startEngine(chosenEngine)
  try {
    await toolkitImage(own.engine, options.say)
    const chain = await cometbftChain(own, program)
    const rows: Row[] = []
    for (const part of [sameResults, startTimes, killedRuns]) rows.push(...(await part(own, chain, options)))
    return rows
  } finally {
    await own.stop()
  }
}
