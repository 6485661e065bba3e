// Prepares a testnet's folder before the testnet supervisor starts: it claims the name, chooses the addresses and
// writes the configurations.

import { hash, randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { refusalsOf } from '../../api/abilities.ts'
import { timeoutsOf } from '../../api/client/exec.ts'
import { hasListedNodes, isAttached } from '../../api/testnet/attached.ts'
import { joinTimeOf } from '../../api/testnet/join-time.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import { isService } from '../../api/testnet/roles.ts'
import { testnetsIn, type UsedProcess } from '../../api/testnet/several-testnets.ts'
import { type Testnet, testnetSchema } from '../../api/testnet/testnet.ts'
import { milliCores } from '../../api/values/quantity.ts'
import { milliseconds } from '../../api/values/units.ts'
import { findGenesisFile } from '../../clients/families/specs.ts'
import { exclusively, LockBusy } from '../../foundation/exclusively.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import { dataVersionOf } from '../../runtime/host/data-version.ts'
import { selectedPorts } from '../../testnet/attached.ts'
import { withBuild } from '../../testnet/configs/client-arguments.ts'
import { CHAIN_ID_ANNOTATION } from '../../testnet/configs/genesis.ts'
import { processConfigs } from '../../testnet/configs/process-configs.ts'
import { clientPorts } from '../../testnet/configs/sidecar-config.ts'
import { namesImages, usesEngine } from '../../testnet/containers/images.ts'
import { expand } from '../../testnet/expand.ts'
import { lacksOf } from '../../testnet/experiments/abilities.ts'
import { withFilterPorts } from '../../testnet/network/filter-ports.ts'
import { relayPorts } from '../../testnet/network/used-relays.ts'
import { withUsedTestnets } from '../../testnet/network/used-testnets.ts'
import { SERVICE_PROGRAM } from '../../testnet/program.ts'
import { GENESIS_FILE_ANNOTATION } from '../../testnet/same-chain.ts'
import { limitsOf, processesIn } from '../../testnet/services.ts'
import type { ExpandedTestnet, ProcessSpec } from '../../testnet/spec.ts'
import { chainTermsOf } from '../../testnet/state/chain-terms.ts'
import { downAdvice } from '../advice.ts'
import { fromSystemError, LocalError } from '../errors.ts'
import { chooseNetwork } from '../network/choice.ts'
import { assertKnownVariables, planRelays, RELAYS, relayedTestnet } from '../other-testnets/plan.ts'
import type { SavedFile } from '../saved/manifest.ts'
import { continuing, dataDifference, savedIdentities, whyOtherChain } from '../saved/manifest.ts'
import { nodeConfigText } from '../state/node-config.ts'
import { assertNotForeign, claimFolder, discardUnused, keepFromNowOn } from '../state/own-folder.ts'
import { identityOf } from '../state/process-identity.ts'
import { hasAttachedNodes, type NodeAddress, type TestnetRecord, writeRecord } from '../state/record.ts'
import { addressLock, makeRoot, nodeConfigFile, nodeDataFolder, testnetFolder } from '../state/state-folder.ts'
import { findTestnet, type LocalTestnet, listTestnets } from '../state/testnets.ts'
import { endOrphans } from '../stop/orphans.ts'
import { leaveStopped } from '../stop/stop-testnet.ts'
import { planAddresses } from './addresses.ts'
import { checkResourceLimits } from './limits.ts'
import { changedNamedFiles, readNamedFiles } from './named-files.ts'
import { placesOf } from './places.ts'
import { nodeProgram } from './program.ts'
import { setUp } from './setup.ts'

/** Choosing addresses takes well below a second, but many testnets may wait for their turn. */
const ADDRESSES_WITHIN_MS = 120_000

export interface ProvisionOptions {
  readonly root: string
  readonly testnet: Testnet
  /** The id for the mark of a new folder. Default: a random one. */
  readonly id?: string
  /** The file from which the Testnet was read. */
  readonly file: string
  /** Program and first arguments of a node process. */
  readonly program: readonly string[]
  /** Returns a client's command with absolute paths. Throws if its program is missing. */
  readonly clientCommand: (node: ProcessSpec, command: readonly string[]) => string[]
  /** The saved testnet whose data the nodes begin with. */
  readonly from?: SavedFile | undefined
  /** The nodes and services of other running testnets that this testnet uses. */
  readonly used?: readonly UsedProcess[] | undefined
  /** The environment, which chooses the container engine. */
  readonly env?: NodeJS.ProcessEnv
  /** Ends the setup of the clients. */
  readonly signal?: AbortSignal
}

export interface ProvisionedTestnet {
  readonly folder: string
  readonly record: TestnetRecord
  /** True when the data of an earlier run is used. */
  readonly resumed: boolean
}

/**
 * Prepares the folder. It also ends the processes that an earlier start has left, and reports that to `progress`.
 * @throws LocalError, and then leaves nothing new behind and earlier data untouched.
 */
export async function provision(
  { root, testnet: written, id, file, program, clientCommand, from, used = [], signal, env }: ProvisionOptions,
  progress: (text: string) => void = () => {},
): Promise<ProvisionedTestnet> {
  const folder = testnetFolder(root, written.metadata.name)
  assertNotForeign(folder)
  const stopped = findTestnet(root, written.metadata.name)?.record?.testnet as Testnet | undefined
  const attaching = hasListedNodes(written.spec) ? await import('../attached/configs.ts') : undefined
  const [refusal] = refusalsOf(from ? ['save'] : [], lacksOf(written, 'local'))
  if (refusal) throw new LocalError('refused', refusal.message, `leave out --from, or ${refusal.fix}`)
  const testnet = isAttached(written.spec)
    ? written
    : withSavedIdentity(root, withGenesisHash(written, file, from?.manifest.testnet ?? stopped), from)
  const { name } = testnet.metadata
  if (testnet.spec.suspend) {
    throw new LocalError(
      'suspended',
      `${file} says \`suspend: true\`: no node of ${name} would run`,
      `remove that line to start it; on this machine \`trellis down ${name} --keep-data\` stops a testnet and \`up\` resumes it`,
    )
  }
  const images = namesImages(testnet.spec) ? await import('../containers/images/prepare.ts') : undefined
  if (!images) checkResourceLimits(testnet)
  assertKnownVariables(testnet, used)
  const expanded = expand(testnet)
  images?.checkForContainers(testnet, expanded)
  for (const node of images || attaching ? [] : processesIn(expanded))
    for (const program of programsOf(node)) clientCommand(node, [program])
  const releasePrograms = images || attaching ? undefined : releaseProgramsOf(testnet, clientCommand)
  const { direct, place } = await chooseNetwork(testnet, expanded, progress)
  const engine = usesEngine(testnet.spec)
    ? await (await import('../containers/engine.ts')).connectEngine(env)
    : undefined
  await images?.pullImages(required(engine, 'the container engine'), testnet, progress, signal)
  makeRoot(root)
  const before = findResumable(root, testnet, file, engine?.host)
  if (before?.standing === 'dead') await endOrphans(before, progress)
  const { resumed, kept, record } = await withAddressLock(root, async () => {
    const resumed = !claimFolder(root, name, id)
    if (resumed && from) throw hasData(name, from)
    // The check is repeated under the lock, because another `up` may have been first.
    const kept = resumed ? findResumable(root, testnet, file, engine?.host)?.record : undefined
    if (resumed) keepFromNowOn(folder)
    const record = await withRollback(folder, kept, async () => {
      const names = processesIn(expanded).map(node => node.name)
      const portsOf = attaching
        ? (name: string) => selectedPorts(expanded.nodes.find(node => node.name === name))
        : withFilterPorts(expanded, clientPorts(expanded, direct))
      const addresses = await planAddresses(used[0] ? [...names, RELAYS] : names, folder, usedHosts(root, name), {
        portsOf: name => (name === RELAYS ? relayPorts(used) : portsOf(name)),
      })
      const chosen = place(recordOf(testnet, expanded, addresses, file, program, kept))
      for (const node of chosen.nodes) node.releasePrograms = releasePrograms?.get(node.name)
      const owner = kept?.engine?.owner ?? randomBytes(6).toString('hex')
      if (engine) chosen.engine = { host: engine.host, owner, appliesLinks: direct || attaching !== undefined }
      if (used[0])
        Object.assign(chosen, planRelays(chosen, used, required(addresses.get(RELAYS), 'the address of the relays')))
      if (from) {
        const { nodes, block, timeJumps } = from.manifest
        chosen.timeJumps = timeJumps
        chosen.restored = {
          path: from.path,
          block,
          identities: block ? undefined : savedIdentities(from.manifest),
          nodes: names.filter(each => nodes.some(node => node.name === each)),
        }
        // A node that has joined once stays joined.
        for (const node of chosen.nodes) if (chosen.restored.nodes.includes(node.name)) delete node.joins
      }
      writeRecord(folder, chosen)
      return chosen
    })
    return { resumed, kept, record }
  })
  return await withRollback(folder, kept, async () => {
    if (from) await (await import('../saved/restore.ts')).restoreData(from, folder, record)
    if (attaching) attaching.writeObserverConfigs(folder, expanded, record, clientCommand)
    else if (!images) {
      // The setup runs outside of the testnet's network, before there are relays.
      const forSetup = used[0] ? expand(withUsedTestnets(testnet, used)) : expanded
      await setUp(writeConfigs(folder, forSetup, record, clientCommand), signal)
      if (used[0]) writeConfigs(folder, expand(relayedTestnet(record)), record, clientCommand)
    }
    return { folder, record, resumed: resumed && !isAttached(testnet.spec) }
  })
}

/** Lets only one `up` at a time choose addresses, because two would find the same ones free. Throws LocalError. */
function withAddressLock<T>(root: string, choose: () => Promise<T>): Promise<T> {
  const lock = addressLock(root)
  return exclusively(lock, ADDRESSES_WITHIN_MS, choose).catch(error => {
    if (error instanceof LockBusy) throw new LocalError('no-addresses', error.message, 'end or continue that process')
    throw fromSystemError(error, lock)
  })
}

/**
 * Returns the testnet with the hash of its `genesisFile`, by which a later `up` notices another export under the same
 * name. If the file is gone, it keeps the hash of the `earlier` testnet, whose data it continues.
 */
function withGenesisHash(testnet: Testnet, file: string, earlier: Testnet | undefined): Testnet {
  const { metadata, spec } = testnet
  const path = findGenesisFile(spec.chain)
  if (path === undefined) return testnet
  let content = earlier?.metadata.annotations?.[GENESIS_FILE_ANNOTATION]
  try {
    content = hash('sha256', readFileSync(resolve(dirname(file), path)))
  } catch {
    // If the file is missing and needed, the setup reports that.
  }
  if (content === undefined) return testnet
  const annotations = { ...metadata.annotations, [GENESIS_FILE_ANNOTATION]: content }
  return { ...testnet, metadata: { ...metadata, annotations } }
}

/**
 * Returns the testnet with the chain id and the keys of the saved chain from which it starts, or has started earlier.
 * @throws LocalError
 */
function withSavedIdentity(root: string, testnet: Testnet, from: SavedFile | undefined): Testnet {
  const found = findTestnet(root, testnet.metadata.name)
  if (!from) {
    const kept = found?.record?.testnet as Testnet | undefined
    return kept?.metadata.annotations?.[CHAIN_ID_ANNOTATION] ? continuing(testnet, kept) : testnet
  }
  const why = whyOtherChain(testnet, from.manifest)
  if (why) throw otherChain(from, why)
  if (found) throw hasData(found.name, from)
  return continuing(testnet, from.manifest.testnet)
}

const otherChain = ({ path, manifest }: SavedFile, why: string): LocalError =>
  new LocalError('other-spec', `${path}: ${why}`, `use the Testnet that it was saved from, ${manifest.file}`)

const hasData = (name: string, { path }: SavedFile): LocalError =>
  new LocalError(
    'name-in-use',
    `testnet ${name} exists, and ${path} would overwrite its data`,
    `${downAdvice(name)}; --name NAME starts this one under another name`,
  )

/** Runs `work`. If that fails, it writes the record `kept` back, or removes the folder if it is new. */
async function withRollback<T>(folder: string, kept: TestnetRecord | undefined, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (kept) leaveStopped(folder, kept)
    else discardUnused(folder)
    throw fromSystemError(error, folder)
  }
}

/**
 * Returns the stopped testnet of this name, whose data `up` will use, or undefined if there is none.
 * @throws NewerFormatError, or LocalError if it is running or if the spec does not fit its data.
 */
function findResumable(
  root: string,
  testnet: Testnet,
  file: string,
  engine: string | undefined,
): LocalTestnet | undefined {
  const { name } = testnet.metadata
  const found = findTestnet(root, name)
  const record = found?.record
  if (found?.standing === 'running') {
    const state = record?.phase === 'starting' ? 'is already starting' : 'is already running'
    throw new LocalError(
      'name-in-use',
      `testnet ${name} ${state} (process ${record?.supervisor?.pid}, from ${record?.file})`,
      `${downAdvice(name, hasAttachedNodes(record))}; --name NAME starts this one under another name`,
    )
  }
  if (!record) return found
  for (const node of record.nodes) dataVersionOf(nodeDataFolder(found.folder, node.name))
  const kept = testnetSchema.safeParse(testnetsIn(record.testnet as Testnet)[0]).data
  // The folder of an attached testnet has no chain data, so any attached testnet may reuse it.
  if (kept && isAttached(kept.spec) && isAttached(testnet.spec)) return found
  if (record.engine?.host !== engine)
    throw new LocalError(
      'other-spec',
      `testnet ${name} has data from a run ${record.engine ? `in the container engine at ${record.engine.host}` : 'as processes'}`,
      `${downAdvice(name)}; --name NAME starts this one under another name`,
    )
  const files = changedNamedFiles(testnet, file, record.namedFiles).map(word => `the file ${word}`)
  const difference = kept ? (dataDifference(testnet, kept) ?? listed(files)) : 'the version of Trellis'
  if (difference) {
    throw new LocalError(
      'other-spec',
      `${found.folder} keeps the data of another chain: that of ${record.file}, which differs in ${difference}`,
      `${downAdvice(name)}; --name NAME starts this one under another name`,
    )
  }
  return found
}

/** Returns the record of a testnet that is about to start. `kept` is the record of the stopped one that it resumes. */
function recordOf(
  testnet: Testnet,
  expanded: ExpandedTestnet,
  addresses: ReadonlyMap<string, NodeAddress>,
  file: string,
  program: readonly string[],
  kept: TestnetRecord | undefined,
): TestnetRecord {
  const { genesis } = expanded
  const { ttl } = testnet.spec
  const now = Date.now()
  // A node that has joined once stays joined.
  const joined = new Set(kept?.nodes.flatMap(({ name, joins }) => (joins ? [] : [name])))
  return {
    name: testnet.metadata.name,
    file,
    testnet,
    createdAt: now,
    // Each `up` starts the ttl again.
    ...(ttl !== undefined && { endsAt: now + milliseconds(ttl) }),
    timeJumps: kept?.timeJumps,
    namedFiles: kept?.namedFiles ?? readNamedFiles(testnet, file),
    genesisTime: genesis.time,
    chain: chainTermsOf(expanded),
    phase: 'starting',
    program: [...program],
    // This process holds the place until the testnet supervisor writes its own pid.
    supervisor: { pid: process.pid, identity: identityOf(process.pid) ?? '' },
    nodes: processesIn(expanded).map(({ name, group, role, region, peerId, joins, client, attached }) => ({
      name,
      group,
      role,
      region,
      peerId,
      address: required(addresses.get(name), 'the address of node', name),
      ...(attached && !attached.isSupervised && { origin: new URL(attached.url).origin }),
      ...(isService({ role }) && { program: nodeProgram({}, SERVICE_PROGRAM) }),
      limits: limitsOf(testnet, group),
      ...(client && { stopTimeoutMs: timeoutsOf(client.settings.exec).stopTimeoutMs }),
      state: 'stopped',
      process: null,
      restarts: 0,
      ...(joins && !joined.has(name) && { joins: joinTimeOf(joins, now) }),
    })),
  }
}

/**
 * Writes the configuration file of each node and service, creates their data folders, and returns the configurations.
 */
function writeConfigs(
  folder: string,
  expanded: ExpandedTestnet,
  record: TestnetRecord,
  commandOf: ProvisionOptions['clientCommand'],
): ReturnType<typeof processConfigs> {
  const places = placesOf(folder, record)
  // The admin ports need a token, because they run commands, and other users can reach them even on loopback.
  const adminToken = randomBytes(32).toString('hex')
  const configs = processConfigs(expanded, { ...places, commandOf })
  for (const config of configs) {
    mkdirSync(config.dataDir, { recursive: true, mode: 0o700 })
    const cpu = record.nodes.find(({ name }) => name === config.name)?.limits?.cpu
    const whole = { ...config, adminToken, ...(cpu !== undefined && { cpuLimit: milliCores(cpu) }) }
    writeFileSync(nodeConfigFile(folder, config.name), nodeConfigText(whole), { mode: 0o600 })
  }
  return configs
}

/** Returns the programs that must be installed for a node. */
const programsOf = ({ client }: ProcessSpec): string[] =>
  client ? [client.settings.command ?? client.client.program, ...(client.client.otherPrograms ?? [])] : []

/** Finds the program of each node in both releases, so that a missing one shows before the start. */
function releaseProgramsOf(testnet: Testnet, commandOf: ProvisionOptions['clientCommand']) {
  if (!testnet.spec.releases) return undefined
  const programsIn = (release: ReleaseName): string[] =>
    expand(withBuild(testnet, { release })).nodes.map(node => commandOf(node, programsOf(node).slice(0, 1))[0] ?? '')
  const previous = programsIn('previous')
  const next = programsIn('next')
  return new Map(
    expand(testnet).nodes.map(({ name }, index) => [
      name,
      { previous: previous[index] ?? '', next: next[index] ?? '' },
    ]),
  )
}

/** Returns the hosts of the other testnets that may be running. */
export function usedHosts(root: string, except: string): Set<string> {
  const others = listTestnets(root).filter(testnet => testnet.name !== except && testnet.standing !== 'stopped')
  return new Set(others.flatMap(testnet => testnet.record?.nodes.map(node => node.address.host) ?? []))
}
