export function tryLock(path: string, own: string): Promise<number | undefined>
export function alive(pid: number): boolean
