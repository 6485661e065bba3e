// Records which programs the processes of a node have run. They are hashed at each start, because a team may rebuild
// them while the testnet runs.

import { isAbsolute } from 'node:path'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { OtherBuild } from '../../api/control/node-action.ts'
import { type RanImage, UNREADABLE } from '../../api/results/ran-images.ts'
import { SCRIPT_NAME } from '../../api/testnet/scripts.ts'
import { fileDigest } from '../../foundation/programs/file-digest.ts'
import { required } from '../../foundation/required.ts'
import { withOtherBuild } from '../../runtime/supervisor/command-line.ts'
import { hasSidecar } from '../start/program.ts'
import type { NodeReports } from '../supervisor/node-handle.ts'
import { readNodeConfig } from './node-config.ts'
import { MAX_RECORDED_PROGRAMS, type NodeRecord, type TestnetRecord } from './record.ts'

/** Returns the paths of the programs and scripts that start a node in this build. */
function programPaths(folder: string, record: TestnetRecord, node: NodeRecord, build: OtherBuild | undefined) {
  const own = required(record.program.at(-1), 'the program of the nodes')
  if (!node.address.client) return [build?.command ?? own]
  const { client } = readNodeConfig(folder, node.name) as SidecarConfig
  const commands = [withOtherBuild(client.command, build), ...client.processes.map(({ command }) => command)]
  const paths = commands.flatMap(words => words.filter((word, index) => index === 0 || SCRIPT_NAME.test(word)))
  return [...new Set([...paths.filter(isAbsolute), ...(hasSidecar(record, node) ? [] : [own])])]
}

type Programs = NonNullable<NodeRecord['programs']>

/** Returns the list in which the `present` programs have taken the place of the others at this time. */
export function withPresentPrograms(programs: Programs = [], present: Programs, at: number): Programs {
  const others = programs.filter(old => !present.some(now => now.path === old.path && now.digest === old.digest))
  return [...others.map(old => ({ until: at, ...old })), ...present].slice(-MAX_RECORDED_PROGRAMS)
}

/** Wraps the reports, so that each start of the node also reports the digests of its programs. */
export function reportingPrograms(
  reports: NodeReports,
  folder: string,
  record: TestnetRecord,
  node: NodeRecord,
): NodeReports {
  let programs: Programs = []
  let noted = Promise.resolve()
  let lastStart: number | undefined

  async function noteStart(build: OtherBuild | undefined, at: number): Promise<void> {
    const describe = async (path: string) => ({ path, digest: await fileDigest(path).catch(() => UNREADABLE) })
    const present = await Promise.all(programPaths(folder, record, node, build).map(describe))
    programs = withPresentPrograms(programs, present, at)
    reports.programs(programs)
  }

  return {
    ...reports,
    status(status, logStart) {
      reports.status(status, logStart)
      if (status.state !== 'running' || status.restarts === lastStart) return
      lastStart = status.restarts
      // Without its configuration the node does not start, and reports that itself.
      noted = noted.then(() => noteStart(status.build, Date.now())).catch(() => {})
    },
  }
}

/** Lists the programs that the nodes have run since this time. */
export const ranPrograms = (nodes: readonly NodeRecord[], since: number): RanImage[] =>
  nodes.flatMap(({ name, programs = [] }) =>
    programs.flatMap(({ path, digest, until = since }) =>
      until < since ? [] : { image: path, digest, users: [name] },
    ),
  )
