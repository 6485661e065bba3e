// Replaces LevelDB and the file functions that node/store imports, for the browser's light node. The same database
// interface works over IndexedDB there, and there are no files.
export { BrowserLevel as ClassicLevel } from 'browser-level'

export const readdir = async (): Promise<string[]> => []
export const open = async () => ({ sync: async () => {}, close: async () => {} })

function noFiles(): never {
  throw new Error('a browser has no data directory')
}

export { noFiles as access, noFiles as join, noFiles as link, noFiles as rm, noFiles as writeFile }
