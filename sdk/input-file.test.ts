import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

/** Reads its argument twice. Touching `process.stdin` makes a pipe non-blocking, as the command's libraries do. */
const READER = `
  import { readInput } from '${import.meta.dirname}/input-file.ts'
  process.stdin.isTTY
  console.error('reading')
  try { console.log(readInput(process.argv[1]) + readInput(process.argv[1])) } catch (error) { console.log(error.message) }`

test.each([
  ['a slow pipe', 'mkfifo f; { printf a; read -r _ <f; sleep 0.2; printf b; } | reader - 2>f', 'abab'],
  ['a FIFO', 'mkfifo f; printf ab >f & reader f', 'abab'],
  ['process substitution', 'reader <(printf ab)', 'abab'],
  ['an endless pipe', 'yes | reader -', 'standard input has more than 4194304 bytes'],
  ['an endless device', 'reader /dev/zero', '/dev/zero is binary data, not a document for Trellis'],
  ['a gzip file', 'echo a | gzip >a.gz; reader a.gz', 'a.gz is a gzip file, not a document for Trellis'],
])(
  'reads %s',
  async (_name, line, expected) => {
    const script = `cd "$(mktemp -d)"; trap 'rm -r "$PWD"' EXIT; reader() { "$NODE" --input-type=module -e "$READER" -- "$1"; }; ${line}`
    const env = { ...process.env, READER, NODE: process.execPath }
    const { stdout } = await promisify(execFile)('bash', ['-c', script], { env })
    expect(stdout.trim()).toBe(expected)
  },
  60_000,
)
