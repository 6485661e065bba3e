// The lines with which the runtimes and tools of Go, Rust and C report a defect. Each needs more than a word such
// as "panic".

const anyOf = (...patterns: readonly RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'))

/** The first line of each kind of report. The first kind that matches counts. */
export const alarmPatterns = {
  race: /WARNING: (?:DATA RACE|ThreadSanitizer: )/,
  sanitizer: anyOf(
    /(?:ERROR|WARNING): (?:Address|HWAddress|Leak|Memory|Thread|UndefinedBehavior)Sanitizer: /,
    // UBSan names itself only in an optional summary.
    /\w:\d+:\d+: runtime error: /,
  ),
  // The Cosmos SDK turns a panic in a message into the error of its transaction, simulation or proposal. A crash has
  // real line ends.
  'transaction-panic': anyOf(
    /^(?!.*CONSENSUS FAILURE)(?=.*\bpanic recovered in runTx\b).*\brecovered: .*\\nstack:\\n/,
    /^(?!.*CONSENSUS FAILURE).*\bproposal msg \[.*\] PANICKED: /,
  ),
  panic: anyOf(
    /^panic: (?!true\b|false\b)/,
    // A panic of a contract in Solidity ends with its code, as in "[Revert] panic: division or modulo by zero (0x12)".
    /(?:[\d\]] |\b(?:ERR|ERROR|CRIT|FATAL):? {1,8}|\b(?:msg|message)"?[=:] ?")panic: (?!true\b|false\b|.{0,80}\(0x\w\w\))/,
    /\b[Tt]hread '[^']{0,200}' (?:\(\d+\) )?panicked at /,
    /\bhttp2?: panic serving /,
    /\bruntime error: (?:index out of range|slice bounds out of range|invalid memory address|integer divide by zero)/,
    /\b(?:[Rr]ecovered (?:from )?(?:a )?panic|[Pp]anic recovered):(?: |$)/,
    /\b[Pp]anic in (?:RPC HTTP|WSJSONRPC) handler|\bMConnection panicked|CONSENSUS FAILURE!!!/,
  ),
}

/**
 * The frame in the stack of a goroutine that panics, whatever words are logged with it. The Cosmos SDK logs "panic
 * recovered" for each transaction that runs out of gas, but a stack only for a defect.
 */
export const PANIC_FRAME = /(?:^|\\n)(?:panic\(\{?0x|runtime\.gopanic\b)/

/** Go ends a process with this line, and then prints the stacks of all goroutines, which can fill megabytes. */
export const GO_FATAL_ERROR = /^(?:fatal error|SIG(?:SEGV|BUS|FPE|ILL|ABRT)): /

/** The kernel, a sanitizer, glibc, Go or Rust reports a memory error or a race with these words. */
export const PROGRAM_ERROR = anyOf(
  /\bSIG(?:SEGV|BUS|FPE)\b/,
  alarmPatterns.race,
  alarmPatterns.sanitizer,
  /\bdouble free\b|\b(?:free|malloc|realloc|munmap_chunk)\(\): |\*\*\* (?:stack smashing|buffer overflow) detected/,
  /\bruntime error: |\bfatal error: (?:concurrent map|fault|sync: )|\bclosed channel\b|\bsync: .*WaitGroup/,
  /\bassignment to entry in nil map\b/,
  /\bindex out of bounds: |\bout of range for slice\b|\battempt to \w+ with overflow\b/,
)

/** A line with a time or in JSON is an entry of a log. Runtimes write their reports without either. */
export const LOG_ENTRY = /^\{|^(?!panic: ).{0,40}?\d:\d\d(?::\d\d|[AP]M)/

/** Returns the first line of a report. Rust writes the message on the line after the place. */
export const headlineOf = ([first = '', second = '']: readonly string[]): string =>
  (/panicked at \S+:\s*$/.test(first) ? `${first.trim()} ${second}` : first).trim()
