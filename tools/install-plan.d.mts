export function missingInDemo(manifest: object): string[]
export function nodePackageFor(lock: object, machine: { platform: string; arch: string }): { name: string } | undefined
export function withArchives<Lock>(lock: Lock, registry: string): Lock
