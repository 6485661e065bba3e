// Rules of `spec.scripts`, in which a Testnet carries the files that its commands need. This file also finds the words
// of those commands that are paths relative to the Testnet's file, such as `./start.sh`.

import { apiSettingsOf } from '../../client/client-api.ts'
import { commandIn } from '../../client/exec.ts'
import { placeholdersIn } from '../../client/placeholders.ts'
import { describedChanges } from '../../experiment/validator-changes.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { bridgeCommandsOf, bridgeService } from '../../testnet/bridge.ts'
import { releaseName } from '../../testnet/releases.ts'
import { isAmongScripts, isPathWord, MAX_SCRIPTS_BYTES, pathParts, SCRIPT_NAME } from '../../testnet/scripts.ts'
import type { Testnet } from '../../testnet/testnet.ts'

type Spec = Testnet['spec']

/** A word of a command that names a file. `path` is the place of the command in the Testnet document. */
export interface PathWord {
  readonly word: string
  readonly path: Path
  /** The name of the group or the service. */
  readonly owner: string
  /** Whether it is a program or a script, without which the command cannot run. */
  readonly isNeeded: boolean
}

/** Returns the words of all commands that are paths relative to the Testnet's file. */
export function pathWordsOf({ groups, services = [], bridges = [], releases }: Spec): PathWord[] {
  const found: PathWord[] = []
  /** Collects the paths among the words. `first` is the position of the first word in its command. */
  const scan = (owner: string, path: Path, words: readonly string[] = [], first = 0): void => {
    for (const [index, word] of words.entries())
      if (isPathWord(word, first + index)) {
        const isNeeded = (first + index === 0 || SCRIPT_NAME.test(word)) && placeholdersIn(word).length === 0
        found.push({ word, path: ['spec', ...path], owner, isNeeded })
      }
  }
  for (const [index, { name, client }] of groups.entries()) {
    const at = ['groups', index, 'client']
    const { command, args, exec = {} } = client ?? {}
    if (command) scan(name, [...at, 'command'], [command])
    scan(name, [...at, 'args'], args, 1)
    for (const release of releaseName.options) {
      const build = releases?.[release]
      if (build?.command) scan(name, ['releases', release, 'command'], [build.command])
      scan(name, ['releases', release, 'args'], build?.args, 1)
    }
    scan(name, ['releases', 'halt', 'command'], releases?.halt?.command)
    // `client.command` or the command of a release replaces the program of `exec.command`, which is then not needed.
    const isReplaced = releaseName.options.every(release => releases?.[release]?.command ?? command)
    const scanExec = (field: Path, words: readonly string[] = []): void => {
      const skipped = isReplaced && words[0] === exec.command?.[0] ? 1 : 0
      scan(name, [...at, 'exec', ...field], words.slice(skipped), skipped)
    }
    for (const field of ['command', 'status', 'watch', 'stored'] as const) scanExec([field], exec[field])
    for (const field of ['submit', 'produce'] as const) scanExec([field], commandIn(exec[field]))
    for (const { change, action } of describedChanges(exec.validators))
      scanExec(['validators', change], commandIn(action))
    for (const field of ['setup', 'prepare'] as const) exec[field]?.map((words, each) => scanExec([field, each], words))
    exec.processes?.map((process, each) => scanExec(['processes', each, 'command'], process.command))
  }
  for (const [index, { name, command, prepare = [], progress }] of services.entries()) {
    scan(name, ['services', index, 'command'], command)
    scan(name, ['services', index, 'progress', 'command'], progress?.command)
    for (const [each, words] of prepare.entries()) scan(name, ['services', index, 'prepare', each], words)
  }
  for (const [index, bridge] of bridges.entries())
    if (services.some(({ name }) => name === bridgeService(index)))
      for (const { field, command } of bridgeCommandsOf(bridge))
        scan(bridgeService(index), ['bridges', index, field, 'command'], command)
  return found
}

/** Checks the total size of `spec.scripts`, and that each script has a path of its own. */
export function checkScripts({ spec: { scripts = [] } }: Testnet): RuleViolation[] {
  const bytes = scripts.reduce((sum, { text = '' }) => sum + new TextEncoder().encode(text).length, 0)
  if (bytes > MAX_SCRIPTS_BYTES)
    return [
      {
        path: ['spec', 'scripts'],
        message: `have ${bytes} bytes together, more than ${MAX_SCRIPTS_BYTES}`,
        fix: 'put the large ones into the image',
      },
    ]
  return scripts.flatMap(({ path, text }, index): RuleViolation[] => {
    if (text === undefined) return []
    const others = scripts.filter((other, at) => at !== index && other.text !== undefined)
    const isFolder = [undefined, '..'].includes(pathParts(path).at(-1))
    if (!isFolder && !isAmongScripts(others, path)) return []
    const message = 'is the path of a folder, or of another script'
    return [{ path: ['spec', 'scripts', index, 'path'], message, fix: 'write each file once' }]
  })
}

/**
 * Checks that a Testnet for a cluster contains all files that its commands name, because a pod cannot read the files
 * beside the Testnet's file.
 */
export function checkShipped(spec: Spec): RuleViolation[] {
  const { scripts = [] } = spec
  const fix = 'use `trellis up FILE`, or give kubectl, Helm or Argo CD what `trellis plan FILE --resolved` prints'
  return [
    ...scripts.flatMap(({ text }, index) =>
      text === undefined ? [{ path: ['spec', 'scripts', index], message: 'has no `text`', fix }] : [],
    ),
    ...spec.groups.flatMap(({ client }, index) => {
      const { tls, cookieFile = '' } = apiSettingsOf(client?.exec?.api)
      return Object.values({ ...tls, cookieFile })
        .filter(word => isPathWord(String(word), 1))
        .map(word => ({
          path: ['spec', 'groups', index, 'client', 'exec', 'api'],
          message: `names ${word}, which a pod does not have`,
          fix: "put the file into the node's folder with `client.files` or `exec.setup`, and write its path there",
        }))
    }),
    ...pathWordsOf(spec)
      .filter(({ word, isNeeded }) => isNeeded && !isAmongScripts(scripts, word))
      .map(({ word, path }) => ({ path, message: `names ${word}, which is not in \`spec.scripts\``, fix })),
  ]
}
