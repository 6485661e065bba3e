// The *ledger* lets the next command clean up after a killed one. Before a process creates something that must not
// outlive it, it writes a *note* into the state root, with its own identity and the thing. It removes the note after
// the thing. So a note whose process has ended describes a leftover, which sdk/leftovers.ts removes.

import { randomBytes } from 'node:crypto'
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { identityOf, isAlive } from './process-identity.ts'
import { rootOfStateFolders } from './state-folder.ts'

/** The name of a note has the pid of its process, and a random id. */
const NOTE_NAME = /^\.trellis-note-(\d+)-[0-9a-f]{12}$/

/** What a note can describe. Each thing carries a random id, in its name or in a mark, which proves whose it is. */
const thingSchema = z.discriminatedUnion('kind', [
  /** A temporary file or folder, whose name ends with the id (temporary.ts). */
  z.object({ kind: z.literal('path'), path: z.string().regex(/\.trellis-[0-9a-f]{12}$|\/trellis-\w+-[0-9a-f]{12}$/) }),
  /** A testnet that is being started, or that is temporary. The mark of a new folder has the id (own-folder.ts). */
  z.object({ kind: z.literal('testnet'), folder: z.string(), id: z.string(), isTemporary: z.boolean() }),
  /** The containers, networks and holds with these labels in an engine. The labels name the process (labels.ts). */
  z.object({
    kind: z.literal('containers'),
    host: z.string(),
    labels: z.record(z.string(), z.string()),
    keepVolumes: z.boolean(),
  }),
  /** The data of a search's trial, which go unless a find has taken them. The name has a random part. */
  z.object({ kind: z.literal('trial-data'), file: z.string().endsWith('.tgz') }),
])
export type NotedThing = z.infer<typeof thingSchema>

const noteFormat = new StoredFormat({ name: 'note' })
const noteSchema = z.object({
  /** Where `owner` has a meaning. */
  machine: z.string(),
  owner: z.object({ pid: z.int(), identity: z.string() }),
  /** Counts the notes of one owner. */
  sequence: z.int(),
  thing: thingSchema,
})

export interface LedgerNote {
  /** Removes the note. Call it when the thing is gone, or is meant to stay. It never throws. */
  forget(): void
}

/** A note whose process has ended. */
export interface Leftover extends LedgerNote, z.infer<typeof noteSchema> {
  readonly file: string
}

let sequence = 0
let ownIdentity: string | undefined

/** Returns an id that nobody else's file or mark has. */
export const randomId = (): string => randomBytes(6).toString('hex')

/**
 * Notes a thing that this process is about to create. It never throws: a command that needs no state root, such as a
 * simulated run, must also work where it cannot write one.
 */
export function note(thing: NotedThing): LedgerNote {
  ownIdentity ??= identityOf(process.pid)
  const owner = { pid: process.pid, identity: ownIdentity }
  const text = JSON.stringify(noteFormat.stamp({ machine: thisMachine(), owner, sequence: sequence++, thing }))
  let file: string | undefined
  try {
    const root = rootOfStateFolders(process.env)
    file = join(root, `.trellis-note-${process.pid}-${randomId()}`)
    mkdirSync(root, { recursive: true, mode: 0o700 })
    writeFileSync(file, text, { mode: 0o600, flag: 'wx' })
  } catch {
    // The process still removes the thing itself, unless it is killed. A full disk leaves an empty note.
  }
  return { forget: () => void (file && removeNote(file)) }
}

/**
 * Returns the notes of this user's ended processes. The later notes of a process come first, because their things may
 * lie inside the earlier ones. It never throws.
 */
export function findLeftovers(): Leftover[] {
  return pathsInRoot()
    .flatMap(path => {
      const pid = NOTE_NAME.exec(basename(path))?.[1]
      return (pid && readLeftover(path, Number(pid))) || []
    })
    .sort((a, b) => b.sequence - a.sequence)
}

function readLeftover(file: string, pid: number): Leftover | undefined {
  try {
    const { uid, size } = lstatSync(file)
    if (uid !== process.getuid?.()) return undefined
    // The process was killed while it wrote the note, and so before it created the thing.
    if (size === 0 && identityOf(pid) === undefined) return void removeNote(file)
    const found = noteSchema.parse(noteFormat.open(JSON.parse(readFileSync(file, 'utf8')), file))
    if (found.machine !== thisMachine() || isAlive(found.owner)) return undefined
    return { ...found, file, forget: () => removeNote(file) }
  } catch {
    // Another command has just removed the note, or a newer release has written it.
    return undefined
  }
}

/** Machines and containers may share a state root, but cannot see each other's processes. */
export function thisMachine(): string {
  try {
    return `${hostname()} ${readlinkSync('/proc/self/ns/pid')}`
  } catch {
    return hostname()
  }
}

function pathsInRoot(): string[] {
  try {
    const root = rootOfStateFolders(process.env)
    return readdirSync(root).map(name => join(root, name))
  } catch {
    // The root does not exist, or this user has no home folder.
    return []
  }
}

function removeNote(file: string): void {
  try {
    rmSync(file, { force: true })
  } catch {
    // A later command finds that the thing is gone.
  }
}
