// Replaces node/store/seal.ts, which detects damaged database files, in the browser's light node. It checks nothing,
// because IndexedDB checks its own files.
import type { BrowserLevel } from 'browser-level'
import type { StoreOperation } from '../../../node/store/seal.ts'

export class Seal {
  async checkFiles(): Promise<void> {}
  async checkBatches(): Promise<void> {}
  async coverTables(): Promise<void> {}

  write(db: BrowserLevel<string, Uint8Array>, operations: StoreOperation[]): Promise<void> {
    return db.batch(operations)
  }
}
