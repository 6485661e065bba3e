// The programs that the nodes of a testnet run.
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { ChaosExperiment } from '../api/experiment.ts'
import { protocolOf, runsClients, type Testnet } from '../api/testnet.ts'
import { goClients } from '../clients/index.ts'
import { nodeProgram } from '../operator/local/program.ts'
import type { ProvisionOptions } from '../operator/local/provision.ts'
import { builtProgram } from '../tools/cache-folder.ts'
import { UsageError } from './exit-codes.ts'
import { findInPath, isExecutable } from './install/shell-line.ts'

/**
 * The experiment with absolute paths of the programs that replace nodes. `file`: that of the experiment, to which paths in it are
 * relative. @throws UsageError when there is no such program, or the nodes of the testnet take none
 */
export function withPrograms(
  experiment: ChaosExperiment,
  { spec }: Testnet,
  file: string,
  env: NodeJS.ProcessEnv,
): ChaosExperiment {
  const protocol = protocolOf(spec)
  const isFit = runsClients(spec) ? isExecutable : existsSync
  const faults = experiment.spec.faults.map(fault => {
    const { command } = fault.replace ?? {}
    if (command === undefined) return fault
    if (protocol === 'exec')
      throw new UsageError(
        `fault ${fault.name}: \`replace\` does not apply to the protocol \`exec\`, whose clients are started by a whole command`,
        'use another client, or a group with the other command',
      )
    const program = command.includes('/') ? resolve(dirname(file), command) : findInPath(command, env)
    if (program !== undefined && isFit(program)) return { ...fault, replace: { ...fault.replace!, command: program } }
    const why = program === undefined ? `${command} is not in PATH` : `${program} is not a program`
    throw new UsageError(`fault ${fault.name}: ${why}`, 'correct `replace.command`, or build the program')
  })
  return { ...experiment, spec: { ...experiment.spec, faults } }
}

/** `file`: that of the testnet, to which paths in it are relative. */
export const programsOf = (
  { spec }: Testnet,
  file: string,
  env: NodeJS.ProcessEnv,
): Pick<ProvisionOptions, 'program' | 'clientCommand'> => {
  const absolute = (path: string): string => resolve(dirname(file), path)
  const find = (program: string, group: string): string => {
    if (program.includes('/')) {
      const path = absolute(program)
      if (isExecutable(path)) return path
      throw new UsageError(`group ${group}: ${path} is not a program`, 'correct `client` of the group, or build it')
    }
    const preset = Object.values(goClients).find(client => client.program === program)
    const found = findInPath(program, env) ?? (preset && builtProgram(program, preset.module.version))
    if (found) return found
    throw new UsageError(
      `group ${group}: ${program} is not in PATH`,
      preset
        ? `\`trellis fetch ${preset.name}\` builds it once for this machine`
        : 'install it, or write its path, such as `./build/chaind`',
    )
  }
  return {
    program: nodeProgram(env, spec),
    clientCommand: ({ group }, [program = '', ...words]) => [
      find(program, group),
      ...words.map(word => (/^\.\.?\//.test(word) ? absolute(word) : word)),
    ],
  }
}
