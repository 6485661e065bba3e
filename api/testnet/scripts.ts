// `spec.scripts`: the files beside a Testnet's file that its commands need, so that pods have them too
// (docs/guides/kubernetes/own-image.md).
import { z } from 'zod'

export const MAX_SCRIPTS = 128
/**
 * The scripts may have this size together, because `kubectl apply` keeps a copy of the Testnet in an annotation, which
 * may have 256 KiB.
 */
export const MAX_SCRIPTS_BYTES = 200_000

export const scriptsSchema = z
  .array(
    z.strictObject({
      path: z
        .string()
        .max(512)
        .regex(/^\.\.?\/./, 'expected a path that begins with ./ or ../')
        .describe('The path relative to this file, as commands write it. Without `text` it may be that of a folder.'),
      text: z
        .string()
        .max(MAX_SCRIPTS_BYTES)
        .optional()
        .describe('The content. Default: `trellis up` and `trellis plan --resolved` read it from the file.'),
      executable: z.boolean().optional().describe('Whether the file can be run as a program. Default: `false`.'),
    }),
  )
  .max(MAX_SCRIPTS)
export type ShippedScript = z.infer<typeof scriptsSchema>[number]

/** The name of a script. Other relative paths in a command may be those of files that it creates. */
export const SCRIPT_NAME = /\.([cm]?[jt]s|jar|p[ly]|rb|sh)$/

/**
 * Returns whether a word of a command is a path relative to its file: it begins with `./` or `../`, or is a program
 * with a slash.
 */
export const isPathWord = (word: string, index: number): boolean =>
  /^\.\.?\//.test(word) || (index === 0 && /^[^/].*\//.test(word))

/** Returns the parts of a relative path, with `..` only at its beginning. */
export function pathParts(path: string): string[] {
  const parts: string[] = []
  for (const part of path.split('/'))
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop()
    else if (part !== '' && part !== '.') parts.push(part)
  return parts
}

/** Returns whether a relative path is that of one of the scripts, or of a folder with one. */
export function isAmongScripts(scripts: readonly Pick<ShippedScript, 'path'>[], path: string): boolean {
  const wanted = pathParts(path)
  return scripts.some(script => {
    const parts = pathParts(script.path)
    return wanted.every((part, index) => parts[index] === part) && parts[wanted.length] !== '..'
  })
}
