// Keeps, exports and imports the data of a testnet that runs from images or with Compose (ADR 27). A stopped testnet
// keeps its volumes in the engine, and all else in its folder engine/. A saved one has a copy of that folder with the
// volumes in it:
//   added/NODE/       the files that a container has added outside its volumes (added-files.ts)
//   volumes/KEY       a volume as the engine's tar archive, which keeps modes and links; only in a copy
//   owners.tar        the owners of the files in the volumes; only in a copy
//   *.json            what a site needs to resume the testnet

import { createReadStream } from 'node:fs'
import { cp, mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { required } from '../../foundation/required.ts'
import { fromSystemError } from '../errors.ts'
import { note } from '../state/ledger.ts'
import type { TestnetRecord } from '../state/record.ts'
import { recordedEngine } from '../state/record.ts'
import { engineFolder, removalOptions } from '../state/state-folder.ts'
import { type ArchiveTerms, putAddedFiles, storeAddedFiles, storeArchive } from './added-files.ts'
import { type Engine, unlessMissing } from './engine.ts'
import { NODE_OF_CONTAINER_LABEL, OWNER_LABEL, ofOwner, ownContainers, ownedLabels, removeContainer } from './labels.ts'
import { originalFile } from './original-folder.ts'
import { connectEngineOf, engineFailure } from './testnet-engine.ts'
import { fillVolume, readVolume, TestnetVolumes } from './volumes.ts'

/**
 * This script lists the true owners in a helper container, because Podman's archives give all files to the container's
 * user.
 */
const LIST_OWNERS = `
  const files = fs.readdirSync('.')
  const owners = []
  for (const file of files) {
    const stats = fs.lstatSync(file)
    if (stats.uid || stats.gid) owners.push([file, stats.uid, stats.gid])
    if (stats.isDirectory()) for (const name of fs.readdirSync(file)) files.push(path.join(file, name))
  }
  fs.writeFileSync('/tmp/owners.json', JSON.stringify(owners))`

/** This script restores the owners. Some of the listed files may be missing, because an archive has no sockets. */
const RESTORE_OWNERS = `
  for (const [file, uid, gid] of require('/tmp/owners.json')) {
    const stats = fs.lstatSync(file, { throwIfNoEntry: false })
    if (stats && (stats.uid !== uid || stats.gid !== gid)) fs.lchownSync(file, uid, gid)
  }`

/**
 * This script removes the tracer's state, because it refers to inodes and to faults of the saved testnet.
 */
const FORGET_HOST_FILES = `
  const portable = ${JSON.stringify(Object.values(PORTABLE_HOST_FILES))}
  for (const file of fs.globSync('{*,*/*}/${HOST_FOLDER}/*'))
    if (!portable.includes(path.basename(file))) fs.rmSync(file, { recursive: true })`

interface TestnetInEngine {
  readonly engine: Engine
  readonly labels: Readonly<Record<string, string>>
  readonly folder: string
}

const addedIn = (kept: string): string => join(kept, 'added')
const ownersIn = (kept: string): string => join(kept, 'owners.tar')
const volumesIn = (kept: string): string => join(kept, 'volumes')

/** Returns the containers that the testnet has created for its nodes and services, or for the one with this name. */
async function nodeContainers({ engine: { docker }, labels }: TestnetInEngine, name?: string) {
  const owner = ofOwner(required(labels[OWNER_LABEL], 'the label of the owner'))
  const wanted = { ...owner, ...(name && { [NODE_OF_CONTAINER_LABEL]: name }) }
  return (await ownContainers(docker, wanted)).flatMap(({ Id, Labels, State }) => {
    const node = Labels[NODE_OF_CONTAINER_LABEL]
    return node && State !== 'removing' ? { node, container: docker.getContainer(Id) } : []
  })
}

const storeOf = ({ folder }: TestnetInEngine, node: string): string => join(addedIn(engineFolder(folder)), node)

/** Stores what the containers have outside their volumes. Their programs must have ended. */
export async function keepAddedFiles(
  testnet: TestnetInEngine,
  kept = engineFolder(testnet.folder),
  terms?: ArchiveTerms,
): Promise<void> {
  for (const { node, container } of await nodeContainers(testnet))
    await storeAddedFiles(container, join(addedIn(kept), node), terms)
}

/** Gives the stored files to all new containers, or to that of one node. Call it before their programs start. */
export async function returnAddedFiles(testnet: TestnetInEngine, name?: string): Promise<void> {
  for (const { node, container } of await nodeContainers(testnet, name))
    await putAddedFiles(container, storeOf(testnet, node))
}

/** Deletes the stored files, because the testnet begins with fresh data. */
export const forgetAddedFiles = (folder: string): Promise<void> => rm(addedIn(engineFolder(folder)), removalOptions)

/**
 * Removes the node's container, if it has one, to make room for another. The container goes only when its added files
 * are in the testnet's folder. They stay there, so no failure of the engine or of Trellis can lose them afterwards.
 */
export async function retireContainer(testnet: TestnetInEngine, name: string): Promise<void> {
  for (const { container } of await nodeContainers(testnet, name)) {
    await storeAddedFiles(container, storeOf(testnet, name))
    await unlessMissing(removeContainer(container))
  }
}

/** Copies all data of the containers into a new folder. No program may write meanwhile. @throws LocalError */
export async function exportEngineData(folder: string, record: TestnetRecord, to: string, terms: ArchiveTerms) {
  const engine = await connectEngineOf(record)
  const labels = ownedLabels(recordedEngine(record).owner, record.name)
  const volumes = new TestnetVolumes(engine, labels)
  try {
    await cp(engineFolder(folder), to, { recursive: true, filter: path => path !== originalFile(folder) })
    await keepAddedFiles({ engine, labels, folder }, to, terms)
    await mkdir(volumesIn(to))
    const keys = await volumes.list()
    // A testnet has no volumes if another testnet has started their shared Compose project.
    if (keys.length === 0) return
    const helpers = note({ kind: 'containers', host: engine.host, labels, keepVolumes: true })
    await volumes.run(keys, LIST_OWNERS, { output: ownersIn(to) })
    const helper = await volumes.open(keys)
    try {
      for (const key of keys) await storeArchive(await readVolume(helper, key), join(volumesIn(to), key), terms)
    } finally {
      await removeContainer(helper)
      helpers.forget()
    }
  } catch (error) {
    engineFailure(`copy the data of ${record.name}`)(fromSystemError(error, to))
  }
}

/**
 * Moves the volumes that `exportEngineData` has copied into the engine. The copy must have become the testnet's folder
 * engine/.
 * @throws The engine's error.
 */
export async function importVolumes({ engine, labels, folder }: TestnetInEngine): Promise<void> {
  const archives = volumesIn(engineFolder(folder))
  const keys = await readdir(archives)
  if (keys.length > 0) {
    const volumes = new TestnetVolumes(engine, labels)
    for (const key of keys) await volumes.ensure(key)
    const helper = await volumes.open(keys)
    for (const key of keys) await fillVolume(helper, createReadStream(join(archives, key)))
    await removeContainer(helper)
    const owners = ownersIn(engineFolder(folder))
    await volumes.run(keys, RESTORE_OWNERS + FORGET_HOST_FILES, { input: owners })
    await rm(owners)
  }
  await rm(archives, removalOptions)
}
