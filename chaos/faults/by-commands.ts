// Which faults can be made on nodes that Trellis did not start.
import type { CompiledFault } from '../model/link-rules.ts'
import { matchingNodes } from '../model/select.ts'
import { actsByCommands, type TestnetFacts } from '../model/testnet-facts.ts'
import { faultTypeOf } from './table.ts'

/** Returns why the fault cannot be made on attached nodes, with the fix; undefined when it can, or they are not. */
export function whyNoCommand(compiled: CompiledFault, { isAttached, nodes }: TestnetFacts): string | undefined {
  const { fault, traits, targets, sides = [] } = compiled
  if (!isAttached || traits.commands === 'beside-nodes') return undefined
  const command = fault.action.process ? undefined : faultTypeOf(fault.action).command?.(compiled)
  if (!actsByCommands({ nodes })) {
    const isOnLinks = (traits.link ?? traits.splitsNetwork) && traits.ends !== 'when-done'
    const deletesPod = traits.process === 'kill' && traits.ends === 'by-itself'
    return !fault.action.process && (command || isOnLinks || deletesPod)
      ? undefined
      : "it needs Trellis' supervisor inside the nodes, to reach their files, clocks or programs, and Trellis did not start them: use a network fault or a plain `kill`, `restart` or `pause`, or let Trellis start the nodes from their image or Compose file"
  }
  if (!command)
    return 'Trellis did not start these nodes, so it cannot reach their packets, files, clocks or programs: use a plain `kill`, `restart` or `pause`, or a `partition` into separate sides (docs/guides/attach.md)'
  const hit = fault.select.pick ? matchingNodes(nodes, fault.select) : nodes.filter(it => targets.includes(it.name))
  const lacking = hit.find(({ commands }) => !commands?.includes(command))
  if (lacking)
    return `Trellis did not start ${lacking.name}, so it needs your command for this fault: write \`commands.${command}\` in the group ${lacking.group} (docs/guides/attach.md)`
  const isolating = hit.find(({ commands }) => commands?.includes('isolate'))
  const isIsolation = sides.flat().length === nodes.length && sides.filter(side => side.length > 1).length <= 1
  return command === 'cut' && isolating && !isIsolation
    ? `\`commands.cut\` of the group ${isolating.group} can only isolate single nodes: use \`{other.name}\` in it, or isolate each node alone`
    : undefined
}
