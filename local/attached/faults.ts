// Injects faults into attached nodes with the commands that the user has written in the Testnet, such as `kill` and
// `cut`.

import { dirname } from 'node:path'
import pLimit from 'p-limit'
import { fill } from '../../api/client/placeholders.ts'
import type { LinkRow } from '../../api/control/link.ts'
import { noProcess, type ProcessAct } from '../../api/control/node-action.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { cutsOneLink, type FaultCommand, type NodeCommands, undoCommands } from '../../api/testnet/attached.ts'
import type { NodeStore, TargetNode } from '../../chaos/target/node.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { required } from '../../foundation/required.ts'
import { NodeHold } from '../../runtime/supervisor/hold.ts'
import { attachedValues } from '../../testnet/attached.ts'
import type { NodeSpec } from '../../testnet/spec.ts'
import { nodeLogFile } from '../state/state-folder.ts'
import { controlNode } from '../supervisor/control-client.ts'
import { runUndoable, type Undoable } from './undoable.ts'

type RunCommand = (command: FaultCommand, node: string, other?: string) => Undoable

/**
 * Returns a function that gives the actions and the store of link rules of an attached node. The commands run in the
 * folder of `file`, which is the Testnet's file.
 */
export function commandFaults(folder: string, file: string, nodes: readonly NodeSpec[]) {
  const byName = new Map(nodes.map(node => [node.name, node]))
  const run: RunCommand = (command, name, other) => {
    const node = required(byName.get(name), 'node', name)
    const values = {
      ...attachedValues(node),
      ...(other && attachedValues(required(byName.get(other), 'node', other), 'other.')),
    }
    const named = (name: keyof NodeCommands) => ({
      name,
      words: withNode(fill(required(node.attached?.commands[name], 'the command', name), values), process.env),
    })
    return runUndoable(named(command), named(undoCommands[command]), dirname(file), nodeLogFile(folder, name))
  }
  const linksOf = commandCuts(byName, run)
  return (node: string): Pick<TargetNode, 'act' | 'links'> => {
    const hold = commandHold(folder, node, run)
    return { act: (action, options) => hold.act(action, options), links: linksOf(node) }
  }
}

/** Returns the `NodeHold` that kills, stops and pauses one node with the user's commands, and undoes that later. */
function commandHold(folder: string, node: string, run: RunCommand): NodeHold {
  let last: Undoable | undefined

  async function undo(): Promise<void> {
    const undone = last?.undo()
    last = undefined
    await undone
  }

  /** Runs the command, and has the testnet supervisor confirm that the node no longer answers. */
  async function silence(command: FaultCommand): Promise<ProcessAct> {
    // A frozen node cannot shut down.
    await undo()
    last = run(command, node)
    await last.done
    const acted = await controlNode(folder, node, command === 'pause' ? 'pause' : 'kill').catch((error: Error) => {
      throw new Error(`after the command \`${command}\`: ${error.message}`)
    })
    return { ...acted, at: Date.now() }
  }

  return new NodeHold({
    end: async (action, { was }) => (was === 'down' ? noProcess : await silence(action === 'kill' ? 'kill' : 'stop')),
    freeze: async ({ was }) => (was === 'frozen' ? noProcess : await silence('pause')),
    start: undo,
    thaw: undo,
    endsElsewhere: true,
  })
}

/**
 * Returns each node's store of link rules. A link stays cut while any fault cuts it. The commands run one at a time,
 * because a firewall needs that.
 */
function commandCuts(nodes: ReadonlyMap<string, NodeSpec>, run: RunCommand): (node: string) => NodeStore<LinkRow> {
  // These leases need no expiry, because the shell of an `Undoable` undoes the cut when the runner dies.
  const cuts = new LeaseKeeper<Undoable & { readonly node: string; readonly ids: Set<string> }>({
    undo: cut => cut.undo(),
  })
  const inTurn = pLimit(1)

  /** Cuts each link that the rule names and that is not cut yet. */
  async function put(node: string, { id, classes }: LinkRow): Promise<void> {
    const others = [...new Set(classes.flatMap(({ peers }) => peers.map(({ name }) => name)))]
    // A command that names no other node isolates the node, so it runs once, and only if all links are cut.
    const isolation = others.length === nodes.size - 1 ? [undefined] : []
    const { commands } = required(nodes.get(node)?.attached, 'the attached node', node)
    for (const other of cutsOneLink(commands) ? others : isolation) {
      const key = `${node} ${other}`
      const cut = cuts.get(key) ?? { ...run('cut', node, other), node, ids: new Set<string>() }
      cuts.keep(key, cut)
      cut.ids.add(id)
      await cut.done
    }
  }

  /** Heals the links that only this rule has cut. Returns a status only if a command has failed. */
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

  return node => ({
    put: row => inTurn(put, node, row),
    end: id => inTurn(end, node, id),
    inForce: async () => [],
  })
}
