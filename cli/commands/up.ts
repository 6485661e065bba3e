// Defines `trellis up`, which runs a Testnet: on this machine until Ctrl-C, in the background with --detach, or in a
// cluster.

import { type Command, Option } from 'commander'
import { referencedValues } from '../../api/testnet/references.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { readTestnetFile, renameTestnet } from '../../sdk/documents.ts'
import type { StartedTestnet } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { openSavedIfNamed, savedTestnet } from '../../sdk/local/saved.ts'
import { resolveSelections } from '../../sdk/local/selections.ts'
import { nodeTroubles } from '../../sdk/model/node-troubles.ts'
import { assertAble } from '../../sdk/refusals.ts'
import { canAt, chosenWorld } from '../../testnet/experiments/abilities.ts'
import { explainError } from '../errors.ts'
import type { SetExit } from '../exit-codes.ts'
import { exitCode } from '../exit-codes.ts'
import { stderrProgress } from '../progress.ts'
import { readAndNoteSkipped } from '../read-documents.ts'
import type { Terminal } from '../terminal.ts'
import { accessLines, exposureLines } from '../views/access.ts'
import { nodeTable } from '../views/nodes.ts'
import { parseSeconds } from './numbers.ts'
import { openTestnet } from './open.ts'
import { addPlaceOptions, clusterOf, driverOf, type PlaceOptions } from './place.ts'

interface UpOptions extends PlaceOptions {
  readonly detach?: boolean
  readonly open?: boolean
  readonly name?: string
  readonly from?: string
  readonly timeout?: number
  readonly forceConflicts?: boolean
}

export function addUp(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(program.command('up [file]').summary('run a Testnet on this machine or in a cluster'))
    .description('Runs a Testnet on this machine or in a cluster. With - as the file, it reads standard input.')
    .option(
      '-d, --detach',
      'return once all nodes are ready (in a cluster: immediately); the testnet runs until `trellis down`',
    )
    .addOption(new Option('--open', 'show it in the browser once it is ready, until Ctrl-C').conflicts('detach'))
    .option('--name <name>', 'run it under another name')
    .option(
      '--from <saved>',
      'begin with the chain that `trellis save` or a failed run wrote; without a file, also with its Testnet',
    )
    .option('--timeout <duration>', 'how long to wait until all nodes are ready', parseSeconds)
    .option('--force-conflicts', 'take over fields that another field manager set (in a cluster)')
    .action((file: string | undefined, options: UpOptions) => up(file, options, terminal, setExit))
}

/**
 * Starts the testnet, waits until it is ready, and prints its nodes and endpoints. On this machine and without
 * `--detach`, it returns only when the testnet has ended.
 */
async function up(named: string | undefined, options: UpOptions, terminal: Terminal, setExit: SetExit): Promise<void> {
  const { detach = false, timeout: timeoutMs, forceConflicts } = options
  const from = await openSavedIfNamed(options.from)
  const file = named ?? from?.manifest.file
  if (file === undefined)
    throw new UsageError("missing required argument 'file'", 'name a Testnet, or a saved one with --from')
  const chosen = await clusterOf(options, terminal)
  const saved = named === undefined && from ? savedTestnet(from.manifest) : undefined
  const document = saved
    ? { testnet: renameTestnet(saved, options.name) }
    : readTestnetFile(file, options.name, readAndNoteSkipped(file, terminal))
  const { name } = document.testnet.metadata
  const cluster = chosen?.withNamespaceOf(document.testnet)
  const command = cluster?.suggest ?? suggest
  const world = chosenWorld({ cluster })
  if (from) assertAble('save', document.testnet, world)
  const onlyAttaches = !canAt(document.testnet, 'supervisor', world)
  const words = onlyAttaches
    ? { up: 'is attached', down: 'is detached', ends: `${command`down ${name}`} detaches, and deletes no node` }
    : { up: 'runs', down: 'is down', ends: `${command`down ${name}`} deletes it with its data` }
  const next = `${command`status ${name}`} shows its status, ${words.ends}`
  const lifetime = detach || cluster ? 'detached' : 'foreground'
  const driver = await driverOf(cluster, terminal)
  const progress = stderrProgress(terminal.live)
  const { stop, force, release } = listenForInterrupts(() => {
    if (!cluster && !onlyAttaches) progress.line('stopping; press Ctrl-C again to kill the nodes immediately')
  })
  const ended = new AbortController()
  let started: StartedTestnet | undefined
  const keptDataNote = (): string => {
    const advice = started?.local?.dataAdvice()
    return advice ? `, its data is kept: ${advice}` : ''
  }
  try {
    const testnet = cluster ? document.testnet : await resolveSelections(document.testnet, file, terminal.env)
    const request = { ...document, testnet, file, from, lifetime, timeoutMs, forceConflicts, force } as const
    started = await driver.up({ ...request, allowsFailedNodes: true }, progress, AbortSignal.any([stop, ended.signal]))
    if (cluster && detach) return terminal.err(next)
    const stored = await started.ready()
    const { local } = started
    const isSuspended = stored?.isSuspended === true
    for (const { name } of testnetsIn(testnet).map(({ metadata }) => metadata)) {
      const { value: access, notes } = await driver.access(name)
      progress.clear()
      if (testnet.others) terminal.out(`${name}:`)
      terminal.out(nodeTable(access.nodes, { wide: false, columns: terminal.columns, paint: terminal.paint }))
      const usage = [
        ...accessLines(access, command`env ${name}`, referencedValues(testnet)),
        ...(stored ? exposureLines(stored) : []),
      ]
      for (const line of [...(isSuspended ? [] : usage), ...notes]) terminal.err(line)
      if (local && nodeTroubles(name, access.nodes).length > 0) setExit(exitCode.failed)
    }
    if (local) terminal.err(`Prometheus finds its metrics through ${local.metricsTargets} (file_sd)`)
    if (testnet.others) terminal.err(`the other testnets of the file end with ${name}`)
    if (!local || detach) terminal.err(`${name} ${isSuspended ? 'is suspended' : words.up}; ${next}`)
    else {
      terminal.err(`${name} ${words.up} until Ctrl-C; ${suggest`status ${name}`} in another terminal shows its status`)
      // The testnet keeps running when its page cannot be served.
      if (options.open)
        openTestnet(name, {}, terminal, ended.signal).catch(error =>
          terminal.err(explainError(error, terminal.errorPaint).text),
        )
      const cause = await local.ended()
      if (cause === 'request') terminal.err(`${name} was ended by \`trellis down\``)
      else terminal.err(`${name} ${words.down}${cause === 'ttl' ? ': its ttl has expired' : keptDataNote()}`)
    }
  } catch (error) {
    progress.clear()
    if (keptDataNote()) terminal.err(`${name} does not run${keptDataNote()}`)
    throw error
  } finally {
    progress.clear()
    ended.abort()
    release()
    driver.close()
  }
  if (cluster && options.open) await openTestnet(name, { ...options, namespace: cluster.namespace }, terminal)
}
