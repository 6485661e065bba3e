// Gives the commands of a Testnet a Node.js where the machine or the image has none.
import { accessSync, closeSync, constants, openSync, readSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ownNode } from './own-node.ts'
import { OWN_NODE } from './own-node-word.ts'

function mayRun(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/** Returns whether the file starts by itself. Without `#!`, the system would give an executable file to the shell. */
function startsItself(path: string): boolean {
  if (!mayRun(path)) return false
  const head = Buffer.alloc(2)
  try {
    const file = openSync(path, 'r')
    try {
      readSync(file, head)
    } finally {
      closeSync(file)
    }
  } catch {
    return false
  }
  return head.toString() === '#!'
}

/**
 * Returns the command with a Node.js that can run it: Trellis' own for `{node}`. For `node`, and for the path of a
 * JavaScript or TypeScript file as the program, it is the one in PATH if there is any.
 */
export function withNode(command: readonly string[], { PATH = '' }: NodeJS.ProcessEnv): readonly string[] {
  const [program = '', ...args] = command
  if (program === OWN_NODE) return [...ownNode(), ...args]
  const isScript = /\/.*\.[cm]?[jt]s$/.test(program)
  if (program !== 'node' && !isScript) return command
  const hasNode = PATH.split(delimiter).some(folder => folder !== '' && mayRun(join(folder, 'node')))
  if (!hasNode) return [...ownNode(), ...(isScript ? command : args)]
  return isScript && !startsItself(program) ? ['node', ...command] : command
}
