// Guesses which command the user meant, if they wrote it at the wrong level or used the word of another tool.
import type { Command } from 'commander'
import { nearestOf } from '../api/parsing/explain.ts'
import { commandPathOf } from './examples.ts'

/** Maps our commands to the words that Docker, kubectl and similar tools use for them. */
const otherWords: Readonly<Record<string, readonly string[]>> = {
  up: ['start', 'apply', 'deploy'],
  down: ['stop', 'delete', 'destroy', 'rm', 'clean'],
  status: ['ps', 'ls', 'get', 'describe', 'info'],
  init: ['new', 'create'],
  plan: ['validate', 'lint'],
  check: ['doctor'],
  explore: ['search', 'fuzz'],
  'chaos run': ['test', 'inject'],
}

/** Adds the command that was probably meant to commander's error for an unknown command. */
export function withNearMiss(error: string, program: string, commands: readonly Command[]): string {
  const [unknown, word = ''] = /^unknown command '(.*)'/.exec(error) ?? []
  if (!unknown) return error
  const paths = new Map(commands.toReversed().map(command => [command.name(), commandPathOf(command)]))
  const exact = paths.get(word) ?? Object.entries(otherWords).find(([, words]) => words.includes(word))?.[0]
  // Commander compares the spelling only with the commands of one level.
  const misspelt = error.includes('Did you mean') ? undefined : paths.get(nearestOf(word, [...paths.keys()]) ?? '')
  const meant = exact ?? misspelt
  return meant ? `${unknown}\n(Did you mean \`${program} ${meant}\`?)\n` : error
}
