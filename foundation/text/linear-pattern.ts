// Regular expressions of users that run on every line of a log. V8's engine without backtracking needs time in proportion to the text.

/** @throws SyntaxError for a bad pattern, and for one that this engine cannot run */
export function linearPattern(source: string): RegExp {
  // Not imported, because the schemas that call this are also bundled for browsers.
  process.getBuiltinModule('node:v8').setFlagsFromString('--enable-experimental-regexp-engine')
  return new RegExp(source, 'l')
}
