// Testnets on this machine, read from the records of their supervisors, the status of their nodes, and log files.

import { resolve } from 'node:path'
import { nearestOf } from '../../api/explain.ts'
import { joinsText } from '../../api/join-time.ts'
import type { Testnet } from '../../api/testnet.ts'
import { downAdvice, upAdvice } from '../../local/advice.ts'
import { LocalError } from '../../local/errors.ts'
import { tailLog } from '../../local/log-file.ts'
import { followLogs } from '../../local/log-follow.ts'
import { provision } from '../../local/provision.ts'
import { readyTimeoutMs } from '../../local/ready-timeout.ts'
import { cannotRun, pendingJoins } from '../../local/record.ts'
import { restartNode } from '../../local/restart-node.ts'
import { nodeLogFile, rootOfStateFolders, supervisorLog } from '../../local/state-folder.ts'
import { takeDown } from '../../local/take-down.ts'
import { chooseTestnet, type LocalTestnet, listTestnets } from '../../local/testnets.ts'
import { localConditions } from '../../testnet/convergence.ts'
import { assertNoNamespace } from '../documents.ts'
import { assertOwner, type Driver } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { localSiteOf } from '../experiment-plan.ts'
import { withoutAccess } from '../model/access.ts'
import { type NodeRow, nodeRows } from '../model/node-rows.ts'
import { nodeTroubles } from '../model/node-troubles.ts'
import { startLine } from '../model/start-line.ts'
import { summarize, type TestnetReport } from '../model/testnet-summary.ts'
import type { WithNotes } from '../model/with-notes.ts'
import { localAccess } from './access.ts'
import { localLiveDriver } from './live.ts'
import { observeNodes } from './node-status.ts'
import { programsOf } from './programs.ts'
import { acquireTestnet, assertRunning, checkWithoutCluster, planLocalRuns, runOn } from './run.ts'
import { runDetached } from './up.ts'

const SUPERVISOR = 'supervisor'

/** Lines of the log of a node that cannot run. */
const FAILURE_LINES = 10

export function localDriver(env: NodeJS.ProcessEnv): Driver {
  const root = rootOfStateFolders(env)
  return {
    ...localLiveDriver(root, env),
    place: 'this machine',
    up: async ({ testnet, file, timeoutMs, from, timeLapse }, progress, signal) => {
      assertNoNamespace(testnet)
      const options = { root, testnet, file: resolve(file), ...programsOf(testnet, file, env), from, timeLapse, signal }
      const provisioned = await provision(options, text => progress.line(text))
      const { folder } = provisioned
      const limitMs = timeoutMs ?? readyTimeoutMs(testnet)
      const { nodes } = await runDetached(root, provisioned, limitMs, signal, now => progress.update(startLine(now)))
      const unable = nodes.find(cannotRun)
      if (!unable) return
      const log = tailLog(nodeLogFile(folder, unable.name), FAILURE_LINES)
      throw new LocalError(
        'node-failed',
        `${unable.name} cannot run: ${unable.reason}`,
        'fix that and run it again',
        log,
      )
    },
    run: async (request, progress, signal) => {
      const { parsed } = request.experiment
      checkWithoutCluster(parsed)
      const site = localSiteOf(request.testnet, env)
      const { experiment } = planLocalRuns(parsed, request.file, site, env)[0]!
      const release = await acquireTestnet(site.local, experiment, progress, signal)
      try {
        signal.throwIfAborted()
        return await runOn(site.local, experiment, request, progress, signal)
      } finally {
        release?.()
      }
    },
    testnet: async name => {
      const { testnet, local } = localSiteOf(name, env)
      assertRunning(local)
      return testnet
    },
    reports: async (name): Promise<WithNotes<TestnetReport[]>> => {
      const testnets = name === undefined ? listTestnets(root) : [chooseTestnet(root, name)]
      const reports = await Promise.all(testnets.map(report))
      const none = 'no testnet runs on this machine; start one with `trellis up FILE`'
      const notes = testnets.length === 0 ? [none] : reports.flatMap(each => each.notes)
      return { value: reports.map(each => each.value), notes }
    },
    nodes: async name => await listNodes(chooseTestnet(root, name)),
    access: async name => {
      const testnet = chooseTestnet(root, name)
      const nodes = await listNodes(testnet)
      return testnet.record ? await localAccess(testnet.record, nodes) : withoutAccess(testnet.name, nodes)
    },
    logs: async ({ names: [first, second], tail, follow }, onLine, signal) => {
      const { testnet, node } = chooseNode(root, first, second)
      const files = logFiles(testnet, node)
      const labelled = (label: string): string | undefined => (files.length > 1 ? label : undefined)
      for (const { label, path } of files) for (const line of tailLog(path, tail)) onLine(labelled(label), line)
      if (follow) await followLogs(files, signal, (label, line) => onLine(labelled(label), line))
      return []
    },
    down: async ({ name, keepData, owner }, onProgress) => {
      const testnet = chooseTestnet(root, name)
      assertOwner((testnet.record?.testnet as Testnet | undefined)?.metadata.annotations, owner)
      const orphans = await takeDown(testnet, keepData, onProgress)
      const rest = orphans > 0 ? ` (ended node processes without a supervisor: ${orphans})` : ''
      return `${testnet.name} is down${keepData ? `, its data is kept in ${testnet.folder}` : ''}${rest}`
    },
    restart: async ({ names: [first, second], wipe, force }, onProgress, signal) => {
      const { testnet, node } = chooseNode(root, first, second)
      const { name, record } = testnet
      if (node === undefined)
        throw new UsageError(
          'no node is named',
          `write \`trellis restart ${name} NODE\`; \`trellis nodes ${name}\` lists them`,
        )
      checkNode(testnet, node, record?.nodes.map(each => each.name) ?? [])
      onProgress(`restarting ${node}${wipe ? ' without its data' : ''}`)
      await restartNode(testnet, node, { wipe, force }, signal)
      return `${node} is ready again${wipe ? ' and syncs from the others' : ''}`
    },
    save: async ({ name, path }, onProgress, signal) => {
      const { saveTestnet } = await import('../../local/saved/save.ts')
      const { height } = await saveTestnet(chooseTestnet(root, name), path, onProgress, signal)
      return { height }
    },
    close: () => {},
  }
}

async function listNodes(testnet: LocalTestnet): Promise<WithNotes<NodeRow[]>> {
  const nodes = testnet.record?.nodes ?? []
  const observation = await observeNodes({ name: testnet.name, nodes: testnet.standing === 'running' ? nodes : [] })
  const value = nodeRows(nodes, observation.nodes)
  const troubles = testnet.standing === 'running' ? nodeTroubles(testnet.name, value) : []
  return { value, notes: [...deadNote(testnet), ...troubles] }
}

/** The testnet and node that the arguments name. With one running testnet its name may be left out. */
function chooseNode(
  root: string,
  first?: string,
  second?: string,
): { testnet: LocalTestnet; node: string | undefined } {
  const isTestnet = first === undefined || listTestnets(root).some(({ name }) => name === first)
  const only = !isTestnet && second === undefined ? onlyTestnetWith(root, first) : undefined
  return only ? { testnet: only, node: first } : { testnet: chooseTestnet(root, first), node: second }
}

const deadNote = ({ name, standing, record }: LocalTestnet): string[] =>
  standing === 'dead'
    ? [`the supervisor of ${name} is gone; ${upAdvice({ file: 'FILE', ...record, name })}, ${downAdvice(name)}`]
    : []

async function report(testnet: LocalTestnet): Promise<WithNotes<TestnetReport>> {
  const { name, record } = testnet
  if (record === undefined || testnet.standing !== 'running') {
    return { value: { ...summarize(testnet, undefined, Date.now()), conditions: [] }, notes: deadNote(testnet) }
  }
  const now = await observeNodes(record)
  const value = {
    ...summarize(testnet, now, Date.now()),
    conditions: localConditions(now, record.chain, joinsText(pendingJoins(record.nodes))),
  }
  return { value, notes: nodeTroubles(name, nodeRows(record.nodes, now.nodes)) }
}

function onlyTestnetWith(root: string, node: string): LocalTestnet | undefined {
  const [only, ...others] = listTestnets(root).filter(testnet => testnet.standing === 'running')
  return others.length === 0 && only?.record?.nodes.some(({ name }) => name === node) ? only : undefined
}

function logFiles(testnet: LocalTestnet, node: string | undefined): { label: string; path: string }[] {
  const names = testnet.record?.nodes.map(({ name }) => name) ?? []
  if (node === SUPERVISOR) return [{ label: SUPERVISOR, path: supervisorLog(testnet.folder) }]
  if (node !== undefined) checkNode(testnet, node, names, [SUPERVISOR])
  return (node === undefined ? names : [node]).map(name => ({ label: name, path: nodeLogFile(testnet.folder, name) }))
}

function checkNode(
  { name }: LocalTestnet,
  node: string,
  names: readonly string[],
  others: readonly string[] = [],
): void {
  if (names.includes(node)) return
  const nearest = nearestOf(node, [...names, ...others])
  throw new UsageError(
    `${name} has no node ${node}`,
    nearest ? `did you mean ${nearest}?` : `see \`trellis nodes ${name}\``,
  )
}
