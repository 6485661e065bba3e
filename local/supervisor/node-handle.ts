// A *handle* is how the testnet supervisor controls one node. This file has the handle of a built-in node, which is a
// child process with a `NodeSupervisor` in this process. sidecars.ts has the handle of a client.

import { spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { OtherBuild } from '../../api/control/node-action.ts'
import { exitLine, LAST_WORDS_LINES, type ProcessExit } from '../../api/observing/node-exit.ts'
import { NATIVE_PROBLEM_VARIABLE } from '../../foundation/programs/native-program.ts'
import { required } from '../../foundation/required.ts'
import { LOG_FILE_VARIABLE } from '../../runtime/observe/log-rotation.ts'
import { type Readiness, readinessOf } from '../../runtime/readiness.ts'
import { commandLine, withOtherBuild, writeClientCommand } from '../../runtime/supervisor/command-line.ts'
import { daemonMark, killDaemons } from '../../runtime/supervisor/daemons.ts'
import { childLife, type NodeLife } from '../../runtime/supervisor/node-life.ts'
import { NodeSupervisor, type ProcessStatus } from '../../runtime/supervisor/node-supervisor.ts'
import { niceSession } from '../../runtime/supervisor/priority.ts'
import { nodeEnvironment } from '../../testnet/program.ts'
import { fromSystemError } from '../errors.ts'
import type { Namespaces } from '../network/namespaces.ts'
import { variablesForClients } from '../start/client-variables.ts'
import { nativeTracer, niceOf, sidecarEnvironment } from '../start/program.ts'
import { appendToLog, boundLog, tailLog } from '../state/log-file.ts'
import type { NodeRecord, TestnetRecord } from '../state/record.ts'
import { nodeConfigFile, nodeDataFolder, nodeFolder, nodeLogFile } from '../state/state-folder.ts'

export interface SupervisedHandle extends Pick<NodeSupervisor, 'start' | 'act' | 'limitMemory'> {
  stop(force: boolean): Promise<void>
  /** Resolves with undefined when the node does not answer. */
  readiness(): Promise<Readiness | undefined>
}

export interface NodeReports {
  /** `logStart` is the size of the log at the node's last start. */
  status(status: ProcessStatus, logStart: number): void
  exits(exits: readonly ProcessExit[]): void
  programs(programs: NodeRecord['programs']): void
  container(facts: Pick<NodeRecord, 'container' | 'interruptions' | 'programs'>): void
}

interface ChildSite {
  readonly folder: string
  readonly record: TestnetRecord
  readonly network?: Namespaces | undefined
  readonly isStarting: () => boolean
}

/** Returns the handle of a node that runs as a child of this process. */
export function childHandle(node: NodeRecord, reports: NodeReports, site: ChildSite): SupervisedHandle {
  const { folder, record, network, isStarting } = site
  const { name, address, stopTimeoutMs = 0, program: own = record.program } = node
  const cwd = nodeFolder(folder, name)
  const dataDir = nodeDataFolder(folder, name)
  const log = nodeLogFile(folder, name)
  let logStart = 0

  /** Starts the node's process, with its own build or with `build`. Its output is appended to its log file. */
  function begin(build: OtherBuild | undefined): NodeLife {
    const tracer = nativeTracer()
    const nice = niceOf(record)
    let fd: number | undefined
    try {
      boundLog(log)
      fd = openSync(log, 'a', 0o600)
      logStart = fstatSync(fd).size
      const [program = '', ...args] = commandLine(nodeCommand(own, nodeConfigFile(folder, name), build), {
        nice,
        enter: network?.enter(node, cwd),
        tracer: 'program' in tracer ? [tracer.program, address.client ? 'above' : 'beside'] : undefined,
      })
      const env = {
        ...nodeEnvironment(address.client ? variablesForClients(record) : process.env),
        ...('problem' in tracer && { [NATIVE_PROBLEM_VARIABLE]: tracer.problem }),
        ...(address.client && sidecarEnvironment),
        ...daemonMark(cwd),
        [LOG_FILE_VARIABLE]: log,
      }
      // The node gets a new session, so that Ctrl-C reaches only the testnet supervisor, which then ends the nodes in
      // order.
      const child = spawn(program, args, { cwd, env, detached: true, stdio: ['ignore', fd, fd] })
      if (child.pid) void niceSession(child.pid, nice, () => child.exitCode === null && child.signalCode === null)
      return childLife(child, dataDir)
    } catch (error) {
      throw fromSystemError(error, log)
    } finally {
      if (fd !== undefined) closeSync(fd)
    }
  }

  const supervised = new NodeSupervisor({
    dataDir,
    stopTimeoutMs,
    begin,
    cleanUp: () => address.client && killDaemons(cwd),
    lastLines: () => tailLog(log, LAST_WORDS_LINES, logStart),
    onStatus: status => reports.status(status, logStart),
    onExits: (exits, at, askedBy) => {
      reports.exits(exits)
      appendToLog(log, at, exitLine(name, required(exits[0], 'the first exit of node', name), askedBy))
    },
    isStarting,
    isEnding: () => network?.isEnding === true,
  })
  return Object.assign(supervised, { readiness: () => readinessOf(address.host, address.http) })
}

/** Returns the command of a node. With an execution client, another build is that of the client, in a second file. */
function nodeCommand(own: readonly string[], config: string, build: OtherBuild | undefined): string[] {
  const { client }: Partial<SidecarConfig> = build ? JSON.parse(readFileSync(config, 'utf8')) : {}
  if (!client)
    return [...own.slice(0, -1), build?.command ?? required(own.at(-1), 'the program of the node'), '--config', config]
  return [...own, '--config', config, ...writeClientCommand(dirname(config), withOtherBuild(client.command, build))]
}
