// The formats in which Trellis writes the fields of a client's file.
export type FileFormat = 'json' | 'toml' | 'yaml' | 'conf'

const formats: readonly (readonly [FileFormat, RegExp])[] = [
  ['json', /\.json[c5]?$/i],
  ['toml', /\.toml$/i],
  ['yaml', /\.ya?ml$/i],
  ['conf', /\.conf$/i],
]

/** Returns the format of a file by the end of its name, or undefined if Trellis cannot write its fields. */
export const formatOfFile = (path: string): FileFormat | undefined =>
  formats.find(([, ending]) => ending.test(path))?.[0]
