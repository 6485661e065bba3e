// Gets the files of the testnet's setup where no `up` has brought them, as in a pod: from a node that has them, or by running it.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Router } from 'express'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { requestText } from '../../foundation/http-request.ts'
import { pause } from '../../foundation/pause.ts'
import { ConfigError } from '../../runtime/config.ts'
import type { Log } from '../../runtime/observe/log.ts'
import {
  ARCHIVE_FILE,
  MAX_ARCHIVE_BYTES,
  parseArchive,
  type SetupArchive,
  writeSetupArchive,
} from '../setup/archive.ts'
import { SetupError } from '../setup/error.ts'
import { runSetup } from '../setup/run.ts'
import { podProcess } from './containers/spawn.ts'

const PATH = '/v1/setup'
const ASK_EVERY_MS = 1_000
const ANSWER_WITHIN_MS = 10_000
/** Nodes that are asked at once. */
const MAX_ASKED = 8

/** Returns the route at which other nodes get the files. They may contain keys, so it belongs behind the administration token. */
export const setupRoutes = (dataDir: string): Router =>
  Router().get(PATH, (_, response, next) =>
    existsSync(join(dataDir, ARCHIVE_FILE))
      ? response.sendFile(ARCHIVE_FILE, { root: dataDir, dotfiles: 'allow' })
      : next(),
  )

/** Resolves when the node has the files, or the signal aborts. @throws ConfigError when the setup fails */
export async function obtainSetup(config: SidecarConfig, log: Log, signal: AbortSignal): Promise<void> {
  const { client, dataDir } = config
  if (!client.setup || existsSync(join(dataDir, ARCHIVE_FILE))) return
  const { node, steps } = client.setup
  log.info(steps ? 'running the setup' : 'waiting for the files of the setup', { node })
  try {
    for (let round = 0; !signal.aborted; round++) {
      // Also the node of the setup asks first: it may have lost its disk, and a second run could make another genesis.
      const archive =
        (await fromOthers(config, node, round, signal)) ??
        (steps && (await runSetup(steps, { ...client, below: dataDir, signal, spawn: podProcess.spawn })))
      if (archive) return writeSetupArchive(dataDir, archive)
      await pause(ASK_EVERY_MS, signal)
    }
  } catch (error) {
    if (error instanceof SetupError) throw new ConfigError(`${error.message}; ${error.fix}`, { cause: error })
    if (!signal.aborted) throw error
  }
}

/** Asks the node of the setup, and in each round some others. */
function fromOthers(
  { name, nodes, listen, adminToken }: SidecarConfig,
  setupNode: string,
  round: number,
  signal: AbortSignal,
): Promise<SetupArchive | undefined> {
  const others = nodes.filter(node => node.name !== name)
  const rounds = Math.ceil(others.length / MAX_ASKED)
  const asked = others.filter((node, index) => node.name === setupNode || index % rounds === round % rounds)
  const headers = { authorization: `Bearer ${adminToken}` }
  const limits = { headers, signal, withinMs: ANSWER_WITHIN_MS, maxBytes: MAX_ARCHIVE_BYTES }
  const answers = asked.map(async ({ host }) =>
    parseArchive((await requestText({ host, port: listen.admin, path: PATH }, limits)).text),
  )
  return Promise.any(answers).catch(() => undefined)
}
