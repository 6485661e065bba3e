// Starts a private copy of a Compose project, for `init` to examine.
import { basename, dirname, isAbsolute, relative, resolve } from 'node:path'
import type { KnownSecret } from '../../clients/observer/study/api-study.ts'
import type { ComposeFiles } from '../../local/containers/compose/command.ts'
import { recipeOf } from '../../local/containers/compose/model.ts'
import { tryProject } from '../../local/containers/compose/start.ts'
import { envFilesOf, readEnvFile } from '../references.ts'
import { containerMember } from './container-source.ts'
import { projectFiles } from './project-files.ts'
import { findProjectSecrets } from './project-secrets.ts'
import type { NodeSource } from './source.ts'

/**
 * Starts the copy. `composeFiles` has the paths as the user wrote them, and `folder` is where the Testnet's file will
 * be.
 * @throws LocalError
 */
export async function composeSource(
  composeFiles: ComposeFiles,
  folder: string,
  terms: Parameters<typeof tryProject>[1],
): Promise<NodeSource> {
  const placed = (place: (path: string) => string): ComposeFiles => ({
    ...composeFiles,
    files: composeFiles.files.map(place),
    envFiles: composeFiles.envFiles?.map(place),
  })
  const project = await tryProject(
    placed(path => resolve(path)),
    terms,
  )
  const home = dirname(resolve(composeFiles.files[0] ?? '.'))
  const compose = placed(path => relative(folder, path))
  let known: KnownSecret[] | undefined
  const secrets = (): KnownSecret[] => (known ??= findProjectSecrets(project.model, home))
  function hidden(): string[] {
    const settings = JSON.stringify(project.model.services)
    const fromShell = Object.values(terms.env ?? process.env).filter(
      value => value && !isAbsolute(value) && settings.includes(value),
    )
    const fromFiles = envFilesOf({ compose }, folder).flatMap(path => Object.values(readEnvFile(path)))
    return [...secrets().map(({ secret }) => secret), ...fromShell, ...fromFiles].flatMap(value => value ?? [])
  }
  try {
    const members = await Promise.all(project.containers.map(container => containerMember(project, container, hidden)))
    return {
      title: basename(home),
      selection: { kind: 'compose', compose, model: project.model },
      members: members.map(member => ({ ...member, recipe: recipeOf(project.model, member.image) })),
      secrets,
      files: () => projectFiles(project.model, home),
      close: project.close,
    }
  } catch (error) {
    await project.close()
    throw error
  }
}
