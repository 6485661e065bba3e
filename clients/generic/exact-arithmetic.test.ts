import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'
import { parseExactJson } from '../../foundation/exact-json.ts'
import { loadJsonata } from '../../foundation/load-jsonata.cjs'
import { evaluate, type RequestFunctions } from './expressions.ts'

const answer = `{"i": 1, "half": 2.5, "word": "b", "list": [3, 1, 2], "lists": [[1, 2], [3]], "nil": null,
  "rows": [{"k": "x", "n": 2, "id": 3e20}, {"k": "y", "n": 1, "id": 1e20}, {"k": "x", "n": 3, "id": 2e20}],
  "ns": 1700000000123000000, "work": 1e20, "a": 9007199254740992, "b": 9007199254740993}`

const exactly = (text: string) =>
  evaluate({ field: 'value', text, input: parseExactJson(answer), variables: {} }, {} as RequestFunctions)
const outcomeOf = (value: Promise<unknown>) => value.then(JSON.stringify, () => 'an error')

test.each([
  'list[$$.i + 1]',
  'list[-$$.i]',
  'list[$ > 1]',
  'rows[n > 1].k',
  'rows^(>n).n',
  'rows^(k, >n).n',
  'rows^(none).n',
  'rows{k: $sum(n) * 2}',
  '(i + half)[0]',
  '(i + 1).($ * 2)',
  '-half',
  '-none',
  '-word',
  '[i..i + 2]',
  '[1 + 1, [2]]',
  '$power(?, 2)(3)',
  '$round(?, 1)(2.55)',
  'list ~> $sum()',
  'list ~> $max',
  'half ~> $number() + 1',
  '$sum()',
  '($f := function($n, $s) { $n = 0 ? $s : $f($n - 1, $s + $n) }; $f(500, 0))',
  'rows.n.(%.n + 1)',
  'rows#$p.($p + n)',
  'none + 1',
  'none < 1',
  'nil + 1',
  'word < "c"',
  'word < 1',
  'list + 1',
  '1 / 0',
  '-7 % 2',
  '7 / 2',
  '(none + 1) ?? 4',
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
  'i in list',
  'i in i',
  'none in list',
  'i in none',
  'nil in [nil]',
  'i in lists',
  '$map([half], $floor)',
  'half.$ceil()',
  '$round(half)',
  '$round(125, -1)',
  '$floor(none)',
  '$floor(rows[0])',
  '$formatBase(half)',
  '$formatBase(9, 1)',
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
  '$parseInteger("12", "0")',
  '$floor(ns / 1e6)',
  '$floor(ns)',
  '$ceil(work)',
  '$round(work)',
  '$round(work / 3e10, 2)',
  '$abs(-work)',
  '$sqrt(work)',
  '$string(work)',
  '"" & work',
  '$type(work)',
  '$exists(work)',
  '$boolean(work)',
  'work != ns',
  'work = 1e20',
  'work * 0.5',
  'work in rows.id',
  'ns in rows.id',
  'rows^(>id).n',
  '$sort(rows.id)',
  '$average(rows.id)',
  '$distinct([work, 1e20])',
  '$formatBase(a, 16)',
  '$formatNumber(work, "#,###")',
  'work.$formatInteger("0")',
  '$fromMillis(ns / 1e6)',
  'list[$$.work]',
  'list[1e20]',
  'list[[0, 1]]',
  'lists[$$.i][0]',
  'lists[-1][$$.i - 1]',
  'i ~> -half',
  'i ~> half + 1',
  'work.*',
  '$count(*.*)',
  'rows.*',
  'rows[0].*[0]',
  '{"x": 1}.*[]',
  'lists.*',
  '$count(**)',
  'rows.**.n',
  'work.**',
  'i.**[]',
  '$max([work, half])',
  '$min([work, 0.1])',
  '10 / 3',
  '-1 / 3',
  '$round(135, -1)',
  '$round(-126, -1)',
  '$number("1e999")',
  '(rows ~> |$|{"n": 0}|)[id = $$.work].k',
])('`%s` gives what plain JSONata gives', async text => {
  expect(await outcomeOf(exactly(text))).toBe(await outcomeOf(loadJsonata()(text).evaluate(JSON.parse(answer))))
})

test.each([
  'b in [a, 9007199254740993] and $not(b in [a])',
  '[b, a]^($) = [a, b] and [a, b]^(>$) = [b, a] and $sort([b, a, 1]) = [1, a, b]',
  '$abs(-b) = b and $floor(b) = b and $round(b) = b and $average([a, b + 1]) = b',
  '$floor((b * 1000 + 1) / 1000) = b',
  '$formatBase(b, 16) = "20000000000001" and ($ ~> |$|{"i": 0}|).b = b',
  '$hex([1, 255]) = "0x01ff"',
  'b / a > 1 and a / b < 1 and -b / a < -1',
  '$floor(4999999999999999999 / 1e18) = 4 and $ceil(5000000000000000001 / 1e18) = 6',
  '$floor(1700000000123999999 / 1e6) = 1700000000123',
  'b * 1.5 != a * 1.5 and b / 0.5 = b + b and (b * 10) * 0.1 = b and b % 2.5 = 0.5',
  '$max([a, b, 0.5]) = b and $min([-b, 0.5]) = -b and $sum([b, 0.5, 0.5]) = b + 1',
  '$round(123456789012345678901250, -2) = 123456789012345678901200 and $round(-b * 10 - 5, -1) = -(b + 1) * 10',
  '$number("9007199254740993.000000000000000000") = b and $number("9.007199254740993e15") = b',
  '$number("0x20000000000001") = b and $number("0o400000000000000001") = b and $number("-9007199254740993") = -b',
  '($x := $power(2, 250) + $power(2, 150); [$x + 1, -$x, $x, -$x - 1]^($) = [-$x - 1, -$x, $x, $x + 1])',
  '[a] != [b] and {"x": [b]} = {"x": [a + 1]} and $count($distinct([a, b, a + 1])) = 2',
  'a - b = -1 and -b < -a and -b % 2 = -1 and 1-9007199254740993 = -a and $string(-b) = "-9007199254740993"',
])('`%s` holds', async text => expect(await exactly(text)).toBe(true))

test('a large number in a template keeps its digits', async () =>
  expect(await exactly('<<{1}, {9007199254740993}>>')).toBe('1, 9007199254740993'))

// If this fails after an update of JSONata, compare `rewrite` with its parser and its evaluator (ADR 129).
test('JSONata has the syntax tree that is rewritten, and no further kinds of nodes or operators', () => {
  const expression = loadJsonata()('(x[y]^(>z)) ~> $f(*, **, -x + -10)')
  const name = (value: string) => ({ type: 'name', value })
  const path = (...steps: object[]) => ({ type: 'path', steps })
  const steps = [
    { ...name('x'), stages: [{ type: 'filter', expr: path(name('y')) }] },
    { type: 'sort', terms: [{ descending: true, expression: path(name('z')) }] },
  ]
  expect(expression.ast()).toBe(expression.ast())
  expect(expression.ast()).toMatchObject({
    type: 'apply',
    lhs: { type: 'block', expressions: [path(...steps)] },
    rhs: {
      type: 'function',
      procedure: { type: 'variable', value: 'f' },
      arguments: [
        { type: 'wildcard' },
        { type: 'descendant' },
        {
          type: 'binary',
          value: '+',
          lhs: { type: 'unary', value: '-', expression: path(name('x')) },
          rhs: { type: 'number', value: -10, position: 33 },
        },
      ],
    },
  })
  const source = readFileSync(createRequire(import.meta.url).resolve('jsonata'), 'utf8')
  const casesIn = (name: string): string => {
    const [body] = new RegExp(`^( *)async function ${name}\\(.*?^\\1}`, 'ms').exec(source)!
    return Array.from(body.matchAll(/case '(.+)':/g), ([, label]) => label).join(' ')
  }
  expect(['evaluate', 'evaluateBinary', 'evaluateUnary'].map(casesIn)).toEqual([
    'path binary unary name string number value wildcard descendant parent condition template block bind regex function variable lambda partial apply transform',
    '+ - * / % = != < <= > >= & .. in',
    '- [ {',
  ])
})
