// The driver for testnets on this machine. It reads the records of their supervisors, the status of their nodes, and
// their log files.

import { join } from 'node:path'
import type { Ability } from '../../api/abilities.ts'
import { nearestOf } from '../../api/parsing/explain.ts'
import { joinsText } from '../../api/testnet/join-time.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { downAdvice, lossText, upAdvice } from '../../local/advice.ts'
import { restartNode } from '../../local/restart-node.ts'
import { planAddresses } from '../../local/start/addresses.ts'
import { usedHosts } from '../../local/start/provision.ts'
import { foreignEntries, hasTestnet, listFolders } from '../../local/state/own-folder.ts'
import { hasAttachedNodes, pendingJoins } from '../../local/state/record.ts'
import { ListedRuns } from '../../local/state/runs.ts'
import { rootOfStateFolders, testnetFolder } from '../../local/state/state-folder.ts'
import { chooseTestnet, type LocalTestnet, listTestnets, unreadableTestnets } from '../../local/state/testnets.ts'
import { takeDown } from '../../local/stop/take-down.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { groupImage, namesImages } from '../../testnet/containers/images.ts'
import { expand } from '../../testnet/expand.ts'
import { processesIn, processGroupsOf } from '../../testnet/services.ts'
import { localConditions } from '../../testnet/state/convergence.ts'
import type { Driver } from '../driver.ts'
import { localDumpSource } from '../dump/local.ts'
import { UsageError } from '../errors.ts'
import { describeFailure } from '../failure.ts'
import { withoutAccess } from '../model/access.ts'
import { localRow } from '../model/experiment-rows.ts'
import { type NodeRow, nodeRows } from '../model/node-rows.ts'
import { nodeTroubles } from '../model/node-troubles.ts'
import { previewTestnet, type TestnetPreview } from '../model/testnet-preview.ts'
import { serviceConditions, summarizeTestnet, type TestnetReport } from '../model/testnet-summary.ts'
import type { WithNotes } from '../model/with-notes.ts'
import { assertAble } from '../refusals.ts'
import { failureStoreOf } from '../run-folder/failure-data.ts'
import { rootOfRunFolders } from '../run-folder/store.ts'
import { abortHere, busyTestnets } from './abort.ts'
import { localAccess } from './access.ts'
import { localLiveDriver } from './live.ts'
import { localLogs, SUPERVISOR } from './logs.ts'
import { planHere, recordHere, requireRunning } from './run.ts'
import { withoutSecrets } from './secrets.ts'
import { startedWith, upHere } from './up-all.ts'

/**
 * Returns the driver. With `ownRoot`, the testnets keep their state there, but runs still write their folders and
 * failure data to the usual places.
 */
export function localDriver(userEnv: NodeJS.ProcessEnv, ownRoot?: string): Driver {
  const env = ownRoot ? { ...userEnv, TRELLIS_HOME: ownRoot, TRELLIS_RUNS: rootOfRunFolders(userEnv) } : userEnv
  const root = rootOfStateFolders(env)
  const driver: Driver = {
    ...localLiveDriver(root, env),
    place: 'this machine',
    runsFolder: rootOfRunFolders(env),
    up: (request, progress, signal) => upHere(request, env, progress, signal),
    plan: async request => planHere(request, env),
    record: (request, progress, signal) =>
      recordHere(request.on?.local?.root ?? root, failureStoreOf(userEnv), request, progress, signal),
    abort: (name, _onProgress, signal) => abortHere(root, name, signal),
    experiments: async () =>
      busyTestnets(root).map(({ name, folder, claim }) =>
        localRow(name, claim, new ListedRuns(folder).read().running?.follow()?.read(), Date.now()),
      ),
    dump: async name => localDumpSource(chooseTestnet(root, name)),
    testnet: async name => requireRunning(root, name).record.testnet as Testnet,
    reports: async (name): Promise<WithNotes<TestnetReport[]>> => {
      const testnets = name === undefined ? listTestnets(root) : [chooseTestnet(root, name)]
      const reports = await Promise.all(testnets.map(reportTestnet))
      const none = 'no testnet runs on this machine; start one with `trellis up FILE`'
      const unreadable = name === undefined ? unreadableNotes(root) : []
      const notes = [...reports.flatMap(each => each.notes), ...unreadable]
      return { value: reports.map(each => each.value), notes: testnets.length + notes.length === 0 ? [none] : notes }
    },
    nodes: async name => await listNodes(chooseTestnet(root, name)),
    access: async name => {
      const testnet = chooseTestnet(root, name)
      const nodes = await listNodes(testnet)
      return testnet.record
        ? await localAccess(testnet.folder, testnet.record, nodes)
        : withoutAccess(testnet.name, nodes)
    },
    logs: async (request, onLines, signal) => {
      const testnet = chooseTestnet(root, request.testnet)
      const { folder, record } = testnet
      if (request.node !== SUPERVISOR) assertAbleHere('logs', testnet)
      const { node = SUPERVISOR } = request
      if (node !== SUPERVISOR) checkNode(testnet, node, record?.nodes.map(({ name }) => name) ?? [], [SUPERVISOR])
      await localLogs(folder, record ?? { nodes: [] }, request, onLines, signal)
      return []
    },
    down: async ({ name, keepData }, onProgress) => {
      const testnet = chooseTestnet(root, name ?? nameOfOnlyFile(root))
      const all = startedWith(root, testnet)
      if (keepData) for (const each of all) assertAbleHere('keepData', each)
      let orphans = 0
      for (const each of all) orphans += await takeDown(each, keepData && !hasAttachedNodes(each.record), onProgress)
      const others = all.flatMap(each => (each.name === testnet.name ? [] : each.name))
      const spared = all.flatMap(({ folder }) => foreignEntries(folder).map(entry => join(folder, entry)))
      const ended = { name: testnet.name, orphans, ...(others.length > 0 && { others }), ...(!keepData && { spared }) }
      if (hasAttachedNodes(testnet.record)) return { ...ended, isDetached: true }
      return { ...ended, ...(keepData && hasTestnet(testnet.folder) && { keptIn: testnet.folder }) }
    },
    restart: async ({ testnet: name, node, wipe, force }, onProgress, signal) => {
      const testnet = chooseTestnet(root, name)
      assertAbleHere(wipe ? 'manualWipe' : 'manualRestart', testnet)
      checkNode(testnet, node, testnet.record?.nodes.map(each => each.name) ?? [])
      onProgress(`restarting ${node}${wipe ? ' without its data' : ''}`)
      await restartNode(testnet, node, { wipe, force }, signal)
      return {}
    },
    save: async ({ name, path }, onProgress, signal) => {
      const all = startedWith(root, chooseTestnet(root, name))
      for (const testnet of all) assertAbleHere('save', testnet)
      const { saveTestnets } = await import('../../local/saved/save.ts')
      return { height: await saveTestnets(all, path, onProgress, signal) }
    },
    close: () => {},
  }
  return withoutSecrets(driver, root)
}

/** Returns what `up` would create, with the addresses that the nodes would have on this machine. */
export async function previewHere(testnet: Testnet, env: NodeJS.ProcessEnv): Promise<TestnetPreview> {
  const root = rootOfStateFolders(env)
  const expanded = expand(testnet)
  const { name } = testnet.metadata
  const names = processesIn(expanded).map(node => node.name)
  const preview = previewTestnet(expanded, await planAddresses(names, testnetFolder(root, name), usedHosts(root, name)))
  if (!namesImages(testnet.spec)) return preview
  const images = processGroupsOf(testnet.spec).map(group => [group.name, groupImage(testnet.spec, group)])
  return { ...preview, images: Object.fromEntries(images) }
}

/** Returns the name of a testnet, if all testnets on this machine come from the same file. */
function nameOfOnlyFile(root: string): string | undefined {
  const all = listTestnets(root)
  return all[0] && startedWith(root, all[0]).length === listFolders(root).length ? all[0].name : undefined
}

const unreadableNotes = (root: string): string[] =>
  unreadableTestnets(root).flatMap(({ error }) => describeFailure(error).problems)

function assertAbleHere(need: Ability, { record }: LocalTestnet): void {
  const testnet = record?.testnet as Testnet | undefined
  if (testnet?.spec) assertAble(need, testnet, 'local')
}

async function listNodes(testnet: LocalTestnet): Promise<WithNotes<NodeRow[]>> {
  const nodes = testnet.record?.nodes ?? []
  const observation = await askNodes({ name: testnet.name, nodes: testnet.standing === 'running' ? nodes : [] })
  const value = nodeRows(nodes, observation.nodes)
  const troubles = testnet.standing === 'running' ? nodeTroubles(testnet.name, value, hasAttachedNodes({ nodes })) : []
  return { value, notes: [...lossNote(testnet), ...troubles] }
}

function lossNote(testnet: LocalTestnet): string[] {
  const { name, record } = testnet
  const loss = lossText(testnet)
  if (!loss) return []
  return [`${loss}; ${upAdvice({ file: 'FILE', ...record, name })}, ${downAdvice(name, hasAttachedNodes(record))}`]
}

async function reportTestnet(testnet: LocalTestnet): Promise<WithNotes<TestnetReport>> {
  const { name, record } = testnet
  if (record === undefined || testnet.standing !== 'running') {
    return { value: { ...summarizeTestnet(testnet, undefined, Date.now()), conditions: [] }, notes: lossNote(testnet) }
  }
  const now = await askNodes(record)
  const rows = nodeRows(record.nodes, now.nodes)
  const value = {
    ...summarizeTestnet(testnet, now, Date.now()),
    conditions: [
      ...localConditions(now, record.chain, joinsText(pendingJoins(record.nodes))),
      ...serviceConditions(rows),
    ],
  }
  return { value, notes: nodeTroubles(name, rows, hasAttachedNodes(record)) }
}

/** Throws a UsageError unless the node is among `names`. `others` are further names that it may suggest. */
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
    nearest ? `did you mean ${nearest}?` : `see ${suggest`nodes ${name}`}`,
  )
}
