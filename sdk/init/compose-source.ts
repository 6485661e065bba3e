// Starts a private copy of a Compose project, for `init` to examine.
import { basename, dirname, relative, resolve } from 'node:path'
import type { KnownSecret } from '../../clients/observer/study/api-study.ts'
import { Redactor, redactError } from '../../foundation/secrets/redaction.ts'
import type { ComposeFiles } from '../../local/containers/compose/command.ts'
import { recipeOf } from '../../local/containers/compose/model.ts'
import { tryProject } from '../../local/containers/compose/start.ts'
import { secretsOfProject } from '../../local/secrets/containers.ts'
import { envFilesOf, readEnvFile } from '../references.ts'
import { containerMember } from './container-source.ts'
import { projectFiles } from './project-files.ts'
import { findProjectSecrets, secretsInText } from './project-secrets.ts'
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
  ).catch((error: unknown) => {
    // A setup service may print the keys that it has made.
    throw redactError(error, text => new Redactor(secretsInText(text, '')).text(text))
  })
  const home = dirname(resolve(composeFiles.files[0] ?? '.'))
  const compose = placed(path => relative(folder, path))
  let known: KnownSecret[] | undefined
  const secrets = (): KnownSecret[] => (known ??= findProjectSecrets(project.model, home))
  function hidden(): string[] {
    const given = secretsOfProject(project.model, terms.env ?? process.env, () => false)
    const fromFiles = envFilesOf({ compose }, folder).flatMap(path => Object.values(readEnvFile(path)))
    return [...secrets().map(({ secret }) => secret), ...given, ...fromFiles].flatMap(value => value ?? [])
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
