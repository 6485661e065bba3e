import { expect, test } from 'vitest'
import type { z } from 'zod'
import { cpu, memory } from '../values/quantity.ts'
import { bytes, duration, fraction, percent, rate, type UnitName } from '../values/units.ts'
import { unitFix } from './unit-fixes.ts'

const schemas: Readonly<Record<UnitName, z.ZodType>> = {
  duration: duration(),
  size: bytes(),
  rate: rate(),
  percentage: percent(),
  fraction: fraction(),
  cpu: cpu({ min: '1m', max: '64' }),
  memory: memory({ min: '1Ki', max: '1Ti' }),
}
const bitsOrBytes = (amount: string, prefix = 'M', word = 'mega') =>
  `write \`${amount}${prefix}bit/s\` for ${word}bits or \`${amount}${prefix}B/s\` for ${word}bytes`

test.each<[UnitName, unknown, string | undefined]>([
  ['rate', '250mbps', bitsOrBytes('250')],
  ['rate', '250Mbps', bitsOrBytes('250')],
  ['rate', '250MBps', bitsOrBytes('250')],
  ['rate', '250 Mb/s', bitsOrBytes('250')],
  ['rate', '250MB', bitsOrBytes('250')],
  ['rate', '64kbps', bitsOrBytes('64', 'k', 'kilo')],
  ['rate', '1,5gbps', bitsOrBytes('1.5', 'G', 'giga')],
  ['rate', '1M', bitsOrBytes('1')],
  ['rate', '10k', bitsOrBytes('10', 'k', 'kilo')],
  ['rate', 100, bitsOrBytes('100', '', '')],
  ['rate', '250Mbit', 'write `250Mbit/s`'],
  ['rate', '250mbit/s', 'write `250Mbit/s`'],
  ['rate', '10 Mbit/s', 'write `10Mbit/s`'],
  ['rate', '1MiBps', 'write `1MiB/s`'],
  ['duration', '5M', 'write `5m` for minutes or `5ms` for milliseconds'],
  ['duration', 5, 'write `5s` for seconds or `5ms` for milliseconds'],
  ['duration', '5 s', 'write `5s`'],
  ['duration', '1h 30min', undefined],
  ['duration', '1h 30m', 'write `1h30m`'],
  ['duration', '0,5s', 'write `0.5s`'],
  ['duration', '5sec', 'write `5s`'],
  ['duration', '250us', 'write `0.25ms`'],
  ['duration', '2d', 'write `48h`'],
  ['duration', '1,000ms', undefined],
  ['size', '10K', 'write `10kB` for 1,000 bytes each or `10KiB` for 1,024 bytes each'],
  ['size', '1mb', 'write `1MB` for 1,000,000 bytes each or `1MiB` for 1,048,576 bytes each'],
  ['size', '1mib', 'write `1MiB`'],
  ['size', '512 bytes', 'write `512`'],
  ['memory', '512MB', 'write `512M` for 1,000,000 bytes each or `512Mi` for 1,048,576 bytes each'],
  ['memory', '512m', 'write `512M` for 1,000,000 bytes each or `512Mi` for 1,048,576 bytes each'],
  ['memory', '1GiB', 'write `1Gi`'],
  ['percentage', '0,5%', 'write `0.5%`'],
  ['percentage', '30 %', 'write `30%`'],
  ['percentage', 30, 'write `30%`'],
  ['percentage', 0.5, 'write `50%` for 0.5 of all or `0.5%` for 0.5 of a hundred'],
  ['percentage', 1, 'write `100%` for 1 of all or `1%` for 1 of a hundred'],
  ['fraction', '2 / 3', 'write `2/3`'],
  ['fraction', 0.66, 'write `66/100`'],
  ['fraction', '66%', 'write `66/100`'],
  ['cpu', '250M', 'write `250m`'],
  ['cpu', '0,5', 'write `0.5`'],
  ['cpu', 0.5, 'write `500m`'],
  ['cpu', '50%', 'write `500m`'],
  ['rate', 'fast', undefined],
  ['duration', 'PT5S', undefined],
  ['duration', null, undefined],
  ['duration', `${'9'.repeat(40)}s`, undefined],
])('as a %s instead of %j: %s', (unit, value, expected) => {
  expect(unitFix(unit, value, text => schemas[unit].safeParse(text).success)).toBe(expected)
})

test('suggests milliseconds when minutes are too long for the field', () => {
  const delay = duration({ max: '10s' })
  expect(unitFix('duration', '50m', text => delay.safeParse(text).success)).toBe('write `50ms` for milliseconds')
})
