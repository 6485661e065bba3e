export function printProgress(describe: () => string): void
