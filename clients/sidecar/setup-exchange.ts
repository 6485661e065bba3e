// Gives a node in a cluster the files of the testnet's setup, such as a genesis. On one machine `trellis up` makes
// them. In a cluster one node runs the setup and offers the result to the operator, which stores the first offer
// permanently (operator/testnet/setup-keeper.ts). Every node, even the one that made the offer, waits for the
// stored copy.

import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import express, { Router } from 'express'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { pause } from '../../foundation/async/pause.ts'
import { ConfigError } from '../../runtime/config.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { podProcess } from '../../runtime/supervisor/containers/spawn.ts'
import { ARCHIVE_FILE, readSetupArchive, writeSetupArchive } from '../setup/archive.ts'
import { SetupError } from '../setup/error.ts'
import { identitiesIn, withIdentities } from '../setup/identities.ts'
import { runSetup } from '../setup/run.ts'
import { compressSetup, decompressSetup, MAX_STORED_SETUP_CHARS, SETUP_ROUTE, storedSetup } from '../setup/stored.ts'

const POLL_EVERY_MS = 100

const offerFile = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'setup-offer')
const hasFiles = (dataDir: string): boolean => existsSync(join(dataDir, ARCHIVE_FILE))

/**
 * Returns the routes with which the operator fetches (GET) and delivers (PUT) the files, as a compressed archive in
 * base64. The files may contain keys, so the caller must protect the routes with the administration token.
 */
export const setupRoutes = (dataDir: string): Router =>
  Router()
    .get(SETUP_ROUTE, (_, response, next) => {
      const used = readSetupArchive(dataDir)
      if (!used && !existsSync(offerFile(dataDir))) return next()
      response.type('text').send((used ? compressSetup(used) : readFileSync(offerFile(dataDir))).toString('base64'))
    })
    .put(SETUP_ROUTE, express.text({ limit: MAX_STORED_SETUP_CHARS }), (request, response) => {
      if (!hasFiles(dataDir)) writeSetupArchive(dataDir, decompressSetup(Buffer.from(request.body, 'base64')))
      response.status(204).end()
    })

/** Resolves when the node has the files, or the signal aborts. @throws ConfigError when the setup fails */
export async function obtainSetup(
  { client, dataDir, nodes }: Pick<SidecarConfig, 'client' | 'dataDir' | 'nodes'>,
  log: Log,
  signal: AbortSignal,
  mounted = join(storedSetup.folder, storedSetup.key),
): Promise<void> {
  if (!client.setup || hasFiles(dataDir)) return
  const { node, steps } = client.setup
  const offer = offerFile(dataDir)
  try {
    if (steps && !existsSync(mounted) && !existsSync(offer)) {
      log.info('running the setup')
      const made = compressSetup(
        await runSetup(steps, { ...client, nodes, below: dataDir, signal, spawn: podProcess.spawn }),
      )
      mkdirSync(join(dataDir, HOST_FOLDER), { recursive: true, mode: 0o700 })
      writeFileSync(`${offer}.new`, made, { mode: 0o600 })
      renameSync(`${offer}.new`, offer)
    }
    if (!existsSync(mounted)) log.info('waiting for the files of the setup, which the operator brings', { from: node })
    while (!signal.aborted && !hasFiles(dataDir))
      if (existsSync(mounted)) writeSetupArchive(dataDir, decompressSetup(readFileSync(mounted)))
      else await pause(POLL_EVERY_MS, signal)
    if (hasFiles(dataDir)) rmSync(offer, { force: true })
  } catch (error) {
    if (error instanceof SetupError) throw new ConfigError(`${error.message}; ${error.fix}`, { cause: error })
    if (!signal.aborted) throw error
  }
}

/** Puts the identities that the setup has made into the configuration. Returns false if it has made none. */
export function adoptIdentities(config: Pick<SidecarConfig, 'client' | 'dataDir' | 'nodes'>): boolean {
  const identities = identitiesIn(readSetupArchive(config.dataDir))
  if (identities) Object.assign(config.client, withIdentities(config, identities))
  return identities !== undefined
}
