// Makes the faults of an experiment with the user's commands.
import { dirname } from 'node:path'
import pLimit from 'p-limit'
import { cutsOneLink, type FaultCommand, type NodeCommands, undoCommands } from '../../api/attached.ts'
import type { LinkRow } from '../../api/link.ts'
import type { FaultStatus } from '../../api/observation.ts'
import { fill } from '../../api/placeholders.ts'
import type { ChaosTarget, FaultStore, Lifecycle, ProcessAct } from '../../chaos/target/target.ts'
import { LeaseKeeper } from '../../foundation/lease-keeper.ts'
import { withNode } from '../../foundation/node-command.ts'
import { attachedValues } from '../../testnet/attached.ts'
import type { NodeSpec } from '../../testnet/spec.ts'
import { controlNode } from '../control-client.ts'
import { nodeLogFile } from '../state-folder.ts'
import { runUndoable, type Undoable } from './undoable.ts'

type RunCommand = (command: FaultCommand, node: string, other?: string) => Undoable

/** Returns the parts of a target that act on attached nodes. `file`: that of the testnet. */
export function commandFaults(folder: string, file: string, nodes: readonly NodeSpec[]) {
  const byName = new Map(nodes.map(node => [node.name, node]))
  const run: RunCommand = (command, name, other) => {
    const node = byName.get(name)!
    const values = { ...attachedValues(node), ...(other && attachedValues(byName.get(other)!, 'other.')) }
    const named = (name: keyof NodeCommands) => ({
      name,
      words: withNode(fill(node.attached!.commands[name]!, values), process.env),
    })
    return runUndoable(named(command), named(undoCommands[command]), dirname(file), nodeLogFile(folder, name))
  }
  return {
    fidelity: 'commands',
    lifecycle: commandLifecycle(folder, run),
    links: commandCuts(byName, run),
  } satisfies Partial<ChaosTarget>
}

/** These leases need no time, because the shell of an `Undoable` notices when the runner dies. */
const keepUndoables = <More>() => new LeaseKeeper<Undoable & More>({ undo: held => held.undo() })

/** The runner makes one call at a time for each node. */
function commandLifecycle(folder: string, run: RunCommand): Lifecycle {
  const held = keepUndoables<{ readonly command: FaultCommand }>()

  async function release(node: string): Promise<void> {
    await held.end(node)
  }

  async function silence(command: FaultCommand, node: string): Promise<ProcessAct> {
    if (held.get(node)?.command === command) return { pid: null }
    // A frozen node cannot shut down.
    await release(node)
    const hold = { ...run(command, node), command }
    held.keep(node, hold)
    await hold.done
    const acted = await controlNode(folder, node, command === 'pause' ? 'pause' : 'kill').catch((error: Error) => {
      throw new Error(`after the command \`${command}\`: ${error.message}`)
    })
    return { ...acted, at: Date.now() }
  }

  return {
    kill: node => silence('kill', node),
    revive: release,
    pause: node => silence('pause', node),
    resume: release,
    restart: node => silence('stop', node).finally(() => release(node)),
  }
}

/** A link stays cut while any fault cuts it. The commands run in turn, as a firewall needs it. */
function commandCuts(nodes: ReadonlyMap<string, NodeSpec>, run: RunCommand): FaultStore<LinkRow> {
  const cuts = keepUndoables<{ readonly node: string; readonly ids: Set<string> }>()
  const inTurn = pLimit(1)

  async function put(node: string, { id, classes }: LinkRow): Promise<void> {
    const others = [...new Set(classes.flatMap(({ peers }) => peers.map(({ name }) => name)))]
    const isolation = others.length === nodes.size - 1 ? [undefined] : []
    for (const other of cutsOneLink(nodes.get(node)!.attached!.commands) ? others : isolation) {
      const key = `${node} ${other}`
      const cut = cuts.get(key) ?? { ...run('cut', node, other), node, ids: new Set<string>() }
      cuts.keep(key, cut)
      cut.ids.add(id)
      await cut.done
    }
  }

  async function end(node: string, id: string): Promise<FaultStatus | undefined> {
    let failure: string | undefined
    for (const { key, held: cut } of cuts.all) {
      if (cut.node !== node || !cut.ids.delete(id) || cut.ids.size > 0) continue
      await cuts.end(key).catch((error: Error) => {
        failure ??= error.message
      })
    }
    return failure === undefined ? undefined : { id, endsAt: Date.now(), links: [], failure }
  }

  return {
    put: (node, row) => inTurn(put, node, row),
    end: (node, id) => inTurn(end, node, id),
    inForce: async () => [],
  }
}
