/**
 * Returns the first word of the value that the `client` of a group gives an option, in an argument, a variable or
 * a file.
 */
export const settingIn = (settings: unknown, option: string): string | undefined =>
  new RegExp(`${option.replaceAll('-', '[_-]')}(?: *=|"[:,]|(?<=--[\\w.-]+) )\\W*(\\w+)`, 'i').exec(
    JSON.stringify(settings ?? {}),
  )?.[1]
