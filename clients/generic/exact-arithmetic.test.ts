import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkExpression } from '../../api/check/clients/client-api.ts'
import { parseExactJson } from '../../foundation/json/exact-json.ts'
import { loadJsonata } from '../../foundation/json/load-jsonata.cjs'
import { evaluate, type RequestFunctions } from './expressions.ts'

const answer = `{"i": 1, "half": 2.5, "word": "b", "list": [3, 1, 2], "lists": [[1, 2], [3]], "nil": null,
  "rows": [{"k": "x", "n": 2, "id": 3e20}, {"k": "y", "n": 1, "id": 1e20}, {"k": "x", "n": 3, "id": 2e20}],
  "ns": 1700000000123000000, "work": 1e20, "a": 9007199254740992, "b": 9007199254740993}`

const exactly = (text: string, json = answer) =>
  evaluate({ field: 'value', text, input: parseExactJson(json), variables: {} }, {} as RequestFunctions)
const outcomeOf = (value: Promise<unknown>) => value.then(JSON.stringify, () => 'an error')

test.each([
  'rows[n > 1].k',
  'rows{k: $sum(n) * 2}',
  '$round(?, 1)(2.55)',
  'list ~> $sum()',
  'list ~> $max',
  'half ~> $number() + 1',
  '$sum()',
  '($f := function($n, $s) { $n = 0 ? $s : $f($n - 1, $s + $n) }; $f(500, 0))',
  '1 / 0',
  '$sum([half, 1])',
  '$max([word])',
  '$min(list)',
  '$sum([])',
  '$sum(none)',
  '$sum(i)',
  '$sum(0)',
  '$sum(lists)',
  '$sum(word)',
  '$max([])',
  '$average(list)',
  '$average([])',
  '$number(true)',
  '$number(nil)',
  '$number(none)',
  '$number("1e3")',
  '$number("")',
  '$map(["1"], $number)',
  '$round(half)',
  '$round(125, -1)',
  '$sort(list)',
  '$sort([word, "a"])',
  '$sort(none)',
  '$sort(i)',
  '$sort(rows)',
  '$type(nil)',
  '$type(none)',
  '$type($sum)',
  '$sort(rows, function($l, $r) { $l.n > $r.n }).n',
  '$type(list)',
  '$clone(list)',
  '$round(work)',
  '$string(work)',
  '$type(work)',
  '$exists(work)',
  '$boolean(work)',
  'work != ns',
  'work in rows.id',
  'ns in rows.id',
  '$sort(rows.id)',
  '$max([work, half])',
  '$min([work, 0.1])',
  '$number("1e999")',
  'rows.*',
  'lists.**',
  '$keys({"x": 1})[]',
  'rows.$keys()',
  '$spread(rows[0])',
  '$merge(rows)',
  '$merge([work])',
  '$merge(none)',
  '$each(rows[0], function($value, $key) { $key & $$.word })',
  '$each(work, $string)',
  'rows.$sift(function($value) { $value = $$.work })',
  '(rows ~> |$|{"n": 0}|)[id = $$.work].k',
])('`%s` gives what plain JSONata gives', async text => {
  expect(await outcomeOf(exactly(text))).toBe(await outcomeOf(loadJsonata()(text).evaluate(JSON.parse(answer))))
})

test.each([
  'b in [a, $add(a, 1)] and $not(b in [a]) and $eval("b in [$add(a, 1)]")',
  '$sort([b, a, 1]) = [1, a, b] and $sort(rows, function($a, $b) { $compare($a.id, $b.id) > 0 }).n = [1, 3, 2]',
  '$max([a, b, 0.5]) = b and $min([b, a]) = a and $compare(b, 0.5) = 1',
  '$sum([9007199254740991, 2]) = b and $sum([9007199254740991, 2, -5]) = 9007199254740988',
  '$reduce([a, 1], $add) = b and $map([a], $add(?, 1)) = b and (b ~> $subtract(a)) = 1',
  '$round(9007199254740991, 2) = 9007199254740991',
  '$quotient("4999999999999999999", "1e18") = 4 and $fromMillis($quotient(ns, 1e6)) = "2023-11-14T22:13:20.123Z"',
  '$not($exists($add(none, b)))',
  '($ ~> |$|{"i": 0}|).b = b',
  '$hex([1, 255]) = "0x01ff"',
  '$number("9007199254740993.000000000000000000") = b and $number("9.007199254740993e15") = b',
  '$number("0x20000000000001") = b and $number("0o400000000000000001") = b',
  '[a] != [b] and {"x": [b]} = {"x": [$add(a, 1)]} and $count($distinct([a, b, $add(a, 1)])) = 2',
  '<<{b}>> = "9007199254740993" and "" & $subtract(0, b) = "-9007199254740993"',
])('`%s` holds', async text => expect(await exactly(text)).toBe(true))

test.each([
  ['b + 1', '$add'],
  ['9007199254740991 + 2 - 5', '$add'],
  ['1 - b', '$subtract'],
  ['-b', '$subtract'],
  ['b * 2', '$multiply'],
  ['3000000001 * 3000000001 > 0', '$multiply'],
  ['b / a', '$quotient'],
  ['9e15 / 0.1', '$quotient'],
  ['b % 2', '$remainder'],
  ['a < b', '$compare(a, b) < 0'],
  ['0 >= b', '$compare(a, b) >= 0'],
  ['rows^(id)', '$sort'],
  ['list[$$.b]', '$compare'],
  ['[1..b]', '$quotient'],
  ['rows{id: n}', '$string'],
  ['b = 9007199254740993', '$number'],
  ['<<{-1e18}>>', '$number'],
  ['$power(3, 40)', '$multiply'],
  ['$power(b, 2)', '$multiply'],
  ['$string($map([3, 4], $power(?, 40)))', '$number'],
  ['($power(?, 40) ~> $string)(3)', '$number'],
  ['$abs(b)', '$max'],
  ['b.$floor()', '$quotient'],
  ['$ceil(b)', '$quotient'],
  ['$round(b, -1)', '$quotient'],
  ['$sqrt(b)', '$quotient'],
  ['$average([9007199254740991, 2, 0])', '$quotient($sum'],
  ['$sum([9007199254740991, 2, -9007199254740991, 0.5])', '$multiply'],
  ['$sum([b, 0.5])', '$multiply'],
  ['$multiply(b, 1.5)', '$quotient'],
  ['$formatBase(b, 16)', '$hex'],
  ['$formatNumber(b, "0")', '$string'],
  ['$formatInteger(b, "0")', '$string'],
  ['$join([a, b])', '$string'],
  ['$parseInteger("9007199254740993", "0")', '$number'],
  ['$fromMillis(ns)', '$quotient'],
  ['$number("9007199254740993.5")', '$substringBefore'],
  ['$compare("1.000000000000000001", "1.000000000000000002")', '$number'],
  ['$compare("1.000000000000000001e0", "1")', '$number'],
  ['$compare("1000000000000000001e-18", "1")', '$number'],
  ['$compare("1000000000000000001E-25", "1e-7")', '$number'],
  ['$add("1.000000000000000001", 1)', '$number'],
  ['$eval("b + 1")', '$add'],
  ['$eval("9e15 * 3 > 0")', '$multiply'],
  ['$each({"x": 9e15}, function($v) { $v * 3 > 0 })', '$multiply'],
  ['$spread(b)', 'names of the fields'],
  ['b.$keys()', 'names of the fields'],
  ['[a, b] ~> $merge', 'names of the fields'],
  ['b.*', 'names of the fields'],
  ['$count(**)', 'names of the fields'],
  ['$quotient(b, 0)', 'zero'],
])('`%s` is refused with a mention of %s', async (text, fix) => {
  await expect(exactly(text)).rejects.toThrow(new RegExp(`failed: .*${RegExp.escape(fix)}`))
})

test.each<[string, string, (a: bigint, b: bigint) => bigint | boolean]>([
  ['$add(a, b)', 'a + b', (a, b) => a + b],
  ['$subtract(a, b)', 'a - b', (a, b) => a - b],
  ['$multiply(a, b)', 'a * b', (a, b) => a * b],
  ['$quotient(a, b)', '(a - a % b) / b', (a, b) => a / b],
  ['$remainder(a, b)', 'a % b', (a, b) => a % b],
  ['$compare(a, b) < 0', 'a < b', (a, b) => a < b],
])('`%s` is exact, and `%s` is exact or refused', async (call, operator, compute) => {
  const integers = fc.oneof(...[30n, 54n, 256n].map(bits => fc.bigInt(-(2n ** bits), 2n ** bits)))
  const property = fc.property(integers, integers.filter(Boolean), async (a, b) => {
    const json = `{"a": ${a}, "b": ${b}}`
    const expected = String(compute(a, b))
    expect(await outcomeOf(exactly(call, json))).toBe(expected)
    expect([expected, 'an error']).toContain(await outcomeOf(exactly(operator, json)))
  })
  await fc.assert(property)
})

test('a large literal is refused before a run, but a long placeholder is none', () => {
  expect(checkExpression([], 'rows[id = -1e18]', [])).toMatchObject([{ fix: expect.stringContaining('$number') }])
  expect(checkExpression([], '{aVeryLongPlaceholder} < 9e15', ['aVeryLongPlaceholder'])).toEqual([])
})
