// The style sheet of the HTML reports, on which the live page (web/page.css) builds. It is light or dark by the
// reader's setting, and always light on paper. The colours are those of Okabe and Ito, which colour-blind readers can
// distinguish. Each colour also comes with a pattern, a shape or a word.

export const STYLE = `
:root{color-scheme:light dark;--page:#fff;--card:#f6f7f9;--ink:#16181d;--soft:#5a6070;--rule:#d5d9e0;--band:#e69f0026;--fault:#e69f00;
--b0:#0072b2;--b1:#d55e00;--b2:#009e73;--b3:#cc79a7;--b4:#b38600;--b5:#56b4e9;--b6:#6a4c93;--b7:#808080;--good:#00558a;--bad:#a63f00;--silent:#e4e6ea}
@media (prefers-color-scheme:dark){:root{--page:#14161b;--card:#1d2027;--ink:#eceef2;--soft:#a3aab8;--rule:#3a3f4a;--band:#e69f0033;--fault:#d99500;
--b0:#4aa3df;--b1:#f08a4b;--b2:#35c79a;--b3:#e39ac4;--b4:#e6b422;--b5:#8fd0f5;--b6:#b294d6;--b7:#9a9a9a;--good:#7cc0f0;--bad:#f59a62;--silent:#2b2f38}}
*{box-sizing:border-box}
html{background:var(--page)}
body{margin:0 auto;padding:24px 28px 48px;max-width:1120px;font:15px/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;color:var(--ink);background:var(--page)}
h1{font-size:21px;line-height:1.35;margin:0 0 4px;overflow-wrap:anywhere}
h2{font-size:17px;margin:20px 0 6px;padding-top:10px;border-top:1px solid var(--rule)}
h3{font-size:13px;margin:22px 0 0;color:var(--soft);text-transform:uppercase;letter-spacing:.05em}
p{margin:6px 0}
.soft,.note,caption{color:var(--soft)}
.note{font-size:13px;overflow-wrap:anywhere}
.result{display:inline-block;padding:2px 12px;border-radius:4px;border:2px solid currentColor;font-weight:700;font-size:17px;margin:0 0 8px}
.passed{color:var(--good)}.failed{color:var(--bad);border-style:double;border-width:4px}.inconclusive{color:var(--soft);border-style:dashed}
h1 .result{margin:0 6px 0 0;padding:0 10px;white-space:nowrap}
.evidence{margin:6px 0;padding-left:18px;font-size:14px;overflow-wrap:anywhere}
.reason{font-size:17px;overflow-wrap:anywhere}
.key-figures{display:grid;grid-template-columns:repeat(auto-fit,minmax(136px,1fr));gap:12px;margin:18px 0 0;padding:0}
.key-figures div{background:var(--card);border:1px solid var(--rule);border-radius:6px;padding:10px 14px}
.key-figures dt{color:var(--soft);font-size:13px}
.key-figures dd{margin:0;font-size:21px;font-weight:600;overflow-wrap:anywhere}
table{border-collapse:collapse;width:100%;font-size:14px}
th{text-align:left;color:var(--soft);font-weight:600;font-size:13px}
th,td{padding:6px 14px 6px 0;border-bottom:1px solid var(--rule);vertical-align:top;overflow-wrap:anywhere}
summary{margin:18px 0 8px;font-size:17px;font-weight:600;cursor:pointer;overflow-wrap:anywhere}
.checks td,.checks th{padding-left:3px;padding-right:3px}.checks th{vertical-align:bottom}.checks td+td,.checks th{white-space:nowrap}.checks .turned{writing-mode:vertical-rl;transform:rotate(180deg)}
td.when{white-space:nowrap;font-variant-numeric:tabular-nums}
.finding{display:grid;grid-template-columns:26px 210px minmax(0,1fr);column-gap:10px;padding:10px 0;border-bottom:1px solid var(--rule)}
.finding .mark{font-size:17px;line-height:1.3;font-weight:700}
.finding h4{font-size:15px;margin:0;line-height:1.5}
.finding .outcome{font-size:13px}
.finding p{margin:0;overflow-wrap:anywhere}
.finding ul{margin:4px 0 0;padding-left:18px;font-size:13px;color:var(--soft)}
.finding summary{margin:0;font-size:13px;font-weight:400;color:var(--soft)}
.finding pre{margin:6px 0 0;padding:8px 10px;background:var(--card);font-size:12px;white-space:pre-wrap;overflow-wrap:anywhere}
.remarks{margin:8px 0;padding-left:18px}
.finding li,.remarks li{overflow-wrap:anywhere}
.good{color:var(--good)}.bad{color:var(--bad)}.open{color:var(--soft)}
.more>summary{margin:6px 0;font-size:14px;font-weight:400;color:var(--soft)}
a{color:var(--good)}
.entry{display:grid;grid-template-columns:12ch 10ch 15ch 9ch minmax(0,1fr);column-gap:1ch;padding:1px 6px;border-left:4px solid transparent;font:12px/1.5 ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;color:var(--ink);text-decoration:none;overflow-wrap:anywhere}
.entry .since{text-align:right;padding-right:1ch}
.entry .since,.entry .kind,.entry.is-block,.entry.is-trellis{color:var(--soft)}
.entry .text{display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:3;overflow:hidden;white-space:pre-line;tab-size:2}
a.entry>:first-child{text-decoration:underline}
.chosen .text,.excerpt .text{display:block;white-space:pre-wrap}
[data-row] .text{-webkit-line-clamp:2}
.entry mark{padding:0 4px;border-radius:3px;background:var(--good);color:var(--page);font-weight:700}
.entry.is-warn{border-left-color:var(--fault)}
.entry.is-error,.entry.is-fatal{border-left-color:var(--bad);color:var(--bad)}
.entry.is-fault,.entry.is-finding,.entry.is-process,.entry.is-fatal{font-weight:700}
.entry.is-fault,.entry.is-phase{background:var(--band)}
.entry.is-finding,.entry.is-operation,a.entry:hover{background:var(--silent)}
.entry.chosen{outline:2px solid var(--ink);outline-offset:-2px}
.live,.scripted .excerpt{display:none}
.scripted .live{display:block}
#entries{position:relative;height:min(45vh,640px);min-height:260px;overflow:auto;overflow-anchor:none;resize:vertical;scroll-margin:40px;border:1px solid var(--rule);border-radius:4px}
#filters,#filters div{display:flex;flex-wrap:wrap;gap:4px 12px;font-size:13px}
#filters{margin:0 0 6px}
#filters div{width:100%}
[type=search]{flex:1}
[type=search],select{max-width:100%;padding:3px 6px;font:inherit}
#heads{overflow-x:auto;cursor:crosshair}
#heads>*{min-width:640px}
@media screen{#opening h2{margin-top:8px;padding-top:6px}#opening #heads{max-height:max(200px,30vh);overflow-y:auto}#opening #entries{height:min(36vh,640px);min-height:220px}}
.stack{border-bottom:1px solid var(--rule)}
.stack>summary{margin:0;padding:5px 0;font-size:13px;font-weight:400}
.stack pre{margin:0 0 8px;padding:8px 10px;background:var(--card);font-size:12px;white-space:pre-wrap;overflow-wrap:anywhere}
code{font-size:.95em;overflow-wrap:anywhere}
#cursor{stroke:var(--ink);stroke-width:1.5;pointer-events:none}
.stall{fill:var(--page);stroke:var(--soft);stroke-width:.5}
.key .stall{stroke-width:2}
.crash circle{fill:var(--bad);stroke:var(--page)}.crash path{stroke:var(--page);stroke-width:2}
svg text.bad-moment{fill:var(--bad);font-weight:700}
svg{display:block;width:100%;height:auto;overflow:hidden}
svg.defs{position:absolute;width:0;height:0}
svg text{font:13px system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;fill:var(--ink)}
svg text.axis{fill:var(--soft);font-size:12px}
svg text.letter,svg text.name,svg text.fault-name,svg text.fault-kind{font-size:11px;font-weight:700}
.letter,.name,.chip,.fault-name,.fault-kind{pointer-events:none}
svg text.letter{fill:var(--page)}
.chip{fill:var(--page)}
svg text.fault-name{fill:#16181d}
.band{fill:var(--band)}
.fault{fill:var(--fault)}
.grid{stroke:var(--rule);stroke-width:1}.tick,.frame{stroke:var(--soft);stroke-width:1}
.b0{fill:var(--b0)}.b1{fill:var(--b1)}.b2{fill:var(--b2)}.b3{fill:var(--b3)}.b4{fill:var(--b4)}.b5{fill:var(--b5)}.b6{fill:var(--b6)}.b7{fill:var(--b7)}
.silent{fill:var(--silent)}
.pattern{pointer-events:none}
.ink{stroke:var(--page);stroke-width:1.6;fill:none}.dot{fill:var(--page)}.faint{stroke:var(--soft);stroke-width:1;fill:none}
.line{fill:none;stroke-width:2;stroke-linejoin:round}
.l0{stroke:var(--b0)}.l1{stroke:var(--b1);stroke-dasharray:7 4}.l2{stroke:var(--b2);stroke-dasharray:2 3}.l3{stroke:var(--b3);stroke-dasharray:10 3 2 3}.l4{stroke:var(--b4);stroke-dasharray:4 2}.l5{stroke:var(--b5);stroke-dasharray:12 4}.l6{stroke:var(--b6);stroke-dasharray:1 4}.l7{stroke:var(--b7)}
.finalized{stroke:var(--soft);stroke-dasharray:1 3}
.marker{stroke-width:1.5;stroke-dasharray:none;fill:var(--page)}
.boundary{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:2 3}
.bar{fill:var(--b0)}.bar.over{fill:var(--b1)}.limit{stroke:var(--bad);stroke-width:2;stroke-dasharray:5 3}
.whisker{stroke:var(--soft);stroke-width:1.5}.median{stroke:var(--ink);stroke-width:2.5}
.key{display:flex;flex-wrap:wrap;gap:4px 18px;margin:6px 0 0;padding:0;list-style:none;font-size:13px;color:var(--soft)}
.key li{display:flex;align-items:center;gap:6px}
.key svg{width:26px;height:14px;flex:none}
.replay{position:relative}
.region{fill:var(--card);stroke:var(--rule)}
.slider{display:flex;margin-top:52px}
.slider input{appearance:none;flex:1;min-width:0;height:28px;margin:0;border-radius:0;cursor:pointer;--track:var(--rule);background:linear-gradient(var(--track) 0 0) center/100% 6px no-repeat}
.slider input.during{--track:var(--fault)}
.slider input:checked{background:var(--ink);border-radius:6px}
.moment{display:none;position:absolute;inset:0 0 28px;overflow:auto;text-align:center;font-size:14px}
.slider input:checked+.moment{display:block}
.moment .silent{stroke:var(--soft)}
@media (max-width:860px){body{padding:18px 18px 36px}.finding{grid-template-columns:26px minmax(0,1fr)}.finding .body{grid-column:2}svg text{font-size:15px}svg text.axis{font-size:14px}.key svg text{font-size:13px}}
@media screen and (max-width:700px){.entry{grid-template-columns:12ch 10ch minmax(0,1fr) 9ch}.entry .text{grid-column:1/-1;padding:0 0 3px 2ch}}
@media print{:root{color-scheme:light;--page:#fff;--card:#fff;--ink:#000;--soft:#444;--rule:#bbb;--band:#e69f0026;--fault:#e69f00;
--b0:#0072b2;--b1:#d55e00;--b2:#009e73;--b3:#cc79a7;--b4:#b38600;--b5:#56b4e9;--b6:#6a4c93;--b7:#808080;--good:#00558a;--bad:#a63f00;--silent:#e4e6ea}
*{print-color-adjust:exact;-webkit-print-color-adjust:exact}
body{max-width:none;padding:0;font-size:11pt}
.scripted .live,#cursor{display:none}.scripted .excerpt{display:block}.entry{font-size:7.5pt;break-inside:avoid}
h2,h3{break-after:avoid}svg,figure,.finding,tr,.key-figures{break-inside:avoid}figure h2{border-top:0}}
figure{margin:0}
@page{size:A4;margin:14mm}
`.trim()
