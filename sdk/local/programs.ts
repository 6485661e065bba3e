// Finds the programs that the nodes of a testnet and the commands of an experiment run, and builds those that Trellis
// can build.

import { existsSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { isReleased } from '../../api/testnet/protocols.ts'
import { releaseName, withRelease } from '../../api/testnet/releases.ts'
import { isService } from '../../api/testnet/roles.ts'
import { isAmongScripts, SCRIPT_NAME } from '../../api/testnet/scripts.ts'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { ProgramFinder } from '../../chaos/faults/fault-type.ts'
import { typesIn } from '../../chaos/faults/table.ts'
import { clients, releaseOf } from '../../clients/families/presets.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import type { GoModule } from '../../foundation/programs/go-tool.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { required } from '../../foundation/required.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { nodeProgram } from '../../local/start/program.ts'
import type { ProvisionOptions } from '../../local/start/provision.ts'
import { absoluteWord, isRelativeWord } from '../../local/start/relative-words.ts'
import { usesEngine } from '../../testnet/containers/images.ts'
import { clientOf } from '../../testnet/expand.ts'
import { UsageError } from '../errors.ts'
import { findInPath, isExecutable } from '../shell-line.ts'

/** These interpreters take the exact path of a script as their first argument. */
const INTERPRETER = /^((ba|da|z)?sh|perl|python[\d.]*|ruby)$/

/** Returns what is wrong with the program at this path; undefined when it can be run. */
function whyNoProgram(path: string): string | undefined {
  if (isExecutable(path)) return undefined
  if (!existsSync(path)) return `${path} does not exist`
  return statSync(path).isFile() ? `${path} is not executable (\`chmod +x\` changes that)` : `${path} is not a program`
}

/**
 * Returns a script that a command names and that does not exist. Other relative paths may be those of files that
 * it creates.
 */
function missingScript([program = '', ...args]: readonly string[], file: string): string | undefined {
  const isScript = (word: string, index: number): boolean =>
    isRelativeWord(word) && (SCRIPT_NAME.test(word) || (index === 0 && INTERPRETER.test(basename(program))))
  return args
    .filter(isScript)
    .map(word => absoluteWord(word, file))
    .find(path => !existsSync(path))
}

/**
 * Returns the experiment with absolute paths in its commands, and in the builds that replace nodes. Paths are relative
 * to `file`, the experiment's file.
 * @throws UsageError if a program does not exist, or the nodes of the testnet cannot take the arguments
 */
export function withPrograms(
  experiment: ChaosExperiment,
  testnet: Testnet,
  file: string,
  env: NodeJS.ProcessEnv,
): ChaosExperiment {
  const find = (command: string, place: string, field: string, isFit: (path: string) => boolean): string => {
    const program = command.includes('/') ? resolve(dirname(file), command) : findInPath(command, env)
    if (program !== undefined && isFit(program)) return program
    const why = program === undefined ? `${command} is not in PATH` : whyNoProgram(program)
    throw new UsageError(`${place}: ${why}`, `correct \`${field}\`, or build the program`)
  }
  const located = <T extends { command: string[] }>(fields: T, place: string): T => {
    const [program = '', ...args] = fields.command
    // This is checked now, because an interpreter that finds no script exits like a check that has failed.
    const script = missingScript(fields.command, file)
    if (script) throw new UsageError(`${place}: ${script} does not exist`, 'correct `command`')
    const words = [find(program, place, 'command', isExecutable), ...args.map(word => absoluteWord(word, file))]
    return { ...fields, command: words }
  }
  const faults = experiment.spec.faults.map(fault => {
    const { spec } = testnet.others?.find(({ metadata }) => metadata.name === fault.select?.testnet) ?? testnet
    const isInEngine = usesEngine(spec)
    const place = `fault ${fault.name}`
    const { kind, withPrograms: locate } = required(typesIn(fault)[0], 'the type of fault', fault.name)
    const inContainer = (words: readonly string[]): string[] => {
      const local = words.find(word => absoluteWord(word, file) !== word && !isAmongScripts(spec.scripts ?? [], word))
      if (!local) return [...words]
      throw new UsageError(
        `${place}: the containers do not have ${local}`,
        'put it into the image, and write its path there',
      )
    }
    const finder: ProgramFinder = {
      command: fields => located(fields, place),
      build: ({ command }) => {
        if (isInEngine || !command) return { command: undefined }
        return { command: find(command, place, `${kind}.command`, runsClients(spec) ? isExecutable : existsSync) }
      },
      nodeCommand: ([program = '', ...args]) => {
        if (isInEngine) return inContainer([program, ...args])
        // A bare name stays as it is, because the node looks it up itself, also beside its client's program.
        const isPath = isRelativeWord(program)
        const [found = '', ...words] = located(
          { command: [isPath ? program : process.execPath, ...args] },
          place,
        ).command
        return [isPath ? found : program, ...words]
      },
      buildArguments: words => (isInEngine ? inContainer(words) : words.map(word => absoluteWord(word, file))),
    }
    return locate ? { ...fault, [kind]: locate(fault[kind], finder) } : fault
  })
  const checks = experiment.spec.checks?.map(({ command, ...check }) =>
    command ? located({ ...check, command }, `check ${check.name}`) : check,
  )
  const workload = experiment.spec.workload && located(experiment.spec.workload, 'spec.workload')
  return {
    ...experiment,
    spec: { ...experiment.spec, faults, ...(checks && { checks }), ...(workload && { workload }) },
  }
}

/** Returns the path of a program, which is built unless this machine has it. @throws UsageError */
export async function buildProgram(name: string, module: GoModule, log: (line: string) => void): Promise<string> {
  const { goProgram } = await import('../../foundation/programs/go-tool.ts')
  const found = await goProgram(name, module, log)
  if ('program' in found) return found.program
  throw new UsageError(found.missing, `${found.fix}; or build it yourself, and write its path into \`client.command\``)
}

/** Builds the releases that a `version` of the Testnet names, unless this machine has them. @throws UsageError */
export async function buildReleases(testnet: Testnet, log: (line: string) => void): Promise<void> {
  for (const group of releaseName.options.flatMap(release => withRelease(testnet.spec, release).groups)) {
    const { client, settings } = clientOf(testnet, group) ?? {}
    const version = settings?.version
    const program = client?.program
    if (version && isReleased(program) && !builtProgram(program, version))
      await buildProgram(program, releaseOf(program, version), log)
  }
}

/**
 * Returns the node program, and a function that resolves the command of each client. Paths are relative to `file`, the
 * testnet's file.
 */
export const programsOf = (
  { spec }: Testnet,
  file: string,
  env: NodeJS.ProcessEnv,
): Pick<ProvisionOptions, 'program' | 'clientCommand'> => {
  const find = (program: string, owner: string): string => {
    const release = releaseName.options.find(name => spec.releases?.[name]?.command === program)
    const place = release ? `spec.releases.${release}` : owner
    if (program.includes('/')) {
      const path = resolve(dirname(file), program)
      const why = whyNoProgram(path)
      if (why === undefined) return path
      throw new UsageError(
        `${place}: ${why}`,
        `correct ${place.startsWith('group') ? '`client` of the group' : '`command`'}, or build it`,
      )
    }
    const preset = Object.values(clients).find(client => client.program === program)
    const found = findInPath(program, env) ?? (preset && builtProgram(program, preset.module.version))
    if (found) return found
    throw new UsageError(
      `${place}: ${program} is not in PATH`,
      preset
        ? `${suggest`fetch ${preset.name}`} builds it once for this machine`
        : 'install it, or write its path, such as `./build/chaind`',
    )
  }
  return {
    program: nodeProgram(env, spec),
    clientCommand: ({ group, role, client }, command) => {
      const place = `${isService({ role }) ? role : 'group'} ${group}`
      const [first = '', ...args] = command
      const path = first.includes('/') ? resolve(dirname(file), first) : undefined
      const [program = '', ...words] =
        path === undefined || existsSync(path) ? withNode([path ?? first, ...args], env) : command
      const script = missingScript(command, file)
      if (script)
        throw new UsageError(
          `${place}: ${script} does not exist`,
          `correct the path, which is relative to ${basename(file)}`,
        )
      // A script gets its interpreter when it starts, so that another build can take its place.
      if (path && words.length > args.length) return [path, ...args.map(word => absoluteWord(word, file))]
      const version = program === client?.client.program ? client.settings.version : undefined
      const release = version && builtProgram(program, version)
      return [release || find(program, place), ...words.map(word => absoluteWord(word, file))]
    },
  }
}
