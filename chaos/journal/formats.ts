// The versions of a record and of a journal (docs/reference/stored-formats.md). A journal has the version of the record
// in its first entry, so both formats always get a step together. Pure.

import { StoredFormat } from '../../foundation/stored-format.ts'
import { entryToVersion2, recordToVersion2 } from './upgrades/version-2.ts'

export const recordFormat = new StoredFormat({ name: 'record', steps: { 2: recordToVersion2 } })

/** A step gets and returns `{ entry, first }`: one entry, and the record of the first entry as that was stored. */
export const journalFormat = new StoredFormat({ name: 'journal', steps: { 2: entryToVersion2 } })
