/** Colours by meaning. Text has a contrast of at least 4.5 on the background, signs and bars at least 3. */
export const COLOURS = `
:root {
  color-scheme: light dark;
  --ground: #fdfdfc; --raised: #f4f4f1; --ink: #1b1c1e; --quiet: #5d6066; --rule: #dcdcd6; --strong-rule: #a9aaa4;
  --link: #1f4f8f; --focus: #1f6feb;
  --ok: #2a6cae; --fail: #a8407f; --info: #995900; --observed: #4b6b3a;
  --bad: #b3122a; --bad-ground: #fcecec; --good: #2c6e49;
  --network: #b0451f; --process: #6b4fa0; --clock: #26706f; --messages: #806414;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #141517; --raised: #1d1f22; --ink: #e4e4e0; --quiet: #a0a3a9; --rule: #303338; --strong-rule: #5d6168;
    --link: #8ab8f2; --focus: #79b0ff;
    --ok: #5b9fe0; --fail: #e07fb9; --info: #e0a040; --observed: #9cc482;
    --bad: #ff7a85; --bad-ground: #34191c; --good: #7cc79a;
    --network: #e58a66; --process: #b59ae6; --clock: #6fc4c1; --messages: #d0b45a;
  }
}
`;

/** Typography, and elements of all pages. */
const PAGE = `
* { box-sizing: border-box; }
html { -webkit-text-size-adjust: 100%; scroll-padding-top: 1rem; }
body {
  margin: 0; background: var(--ground); color: var(--ink);
  font: 1rem/1.55 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif;
  overflow-wrap: break-word;
}
main { max-width: 76rem; margin: 0 auto; padding: 1.5rem 1.25rem 3rem; }
h1, .sentence { font-family: ui-serif, Charter, "Iowan Old Style", "Source Serif 4", Georgia, serif; }
h1 { font-size: 2rem; line-height: 1.25; margin: .25rem 0 1rem; font-weight: 600; text-wrap: pretty; overflow-wrap: anywhere; }
h1.sentence { font-size: 1.9rem; line-height: 1.25; max-width: 46rem; }
.witness { font-size: 1.02rem; white-space: pre-line; overflow-wrap: anywhere; }
.diff { display: block; margin-top: .5rem; padding: .3rem .6rem; background: var(--raised); border-radius: 4px; white-space: pre-wrap; }
.diff > * { display: block; }
.diff small { float: right; }
.diff del { color: var(--good); text-decoration: none; }
.diff ins { color: var(--bad); text-decoration: none; }
h1 a { font-weight: 600; }
h2 { font-size: 1.2rem; margin: 1.75rem 0 .5rem; padding-top: .6rem; border-top: 1px solid var(--strong-rule); }
h3 { font-size: 1rem; margin: 1.5rem 0 .4rem; }
p, ul, ol, dl { max-width: 46rem; margin: .6rem 0; }
a { color: var(--link); text-underline-offset: .15em; text-decoration-thickness: from-font; }
a:focus-visible, summary:focus-visible, .scroll:focus-visible { outline: 2px solid var(--focus); outline-offset: 2px; }
code { font: .875em/1.5 ui-monospace, "SF Mono", Menlo, Consolas, "Liberation Mono", monospace; overflow-wrap: anywhere; }
sup { font-size: .7em; line-height: 0; margin-left: .1em; }
nav, .quiet { color: var(--quiet); }
nav { font-size: .875rem; }
.overline { color: var(--quiet); margin: 1.25rem 0 0; font-size: .95rem; }
.lead { color: var(--quiet); }
.bad { color: var(--bad); }
.skip { position: absolute; left: -100vw; }
.skip:focus { left: 1rem; top: .5rem; }
button, select, input { font: inherit; font-size: .875rem; color: inherit; background: var(--ground); border: 1px solid var(--strong-rule); border-radius: 4px; padding: .25rem .6rem; max-width: 100%; }
button { cursor: pointer; }
button:hover { background: var(--raised); }
button:focus-visible, select:focus-visible, input:focus-visible { outline: 2px solid var(--focus); outline-offset: 2px; }
.opening { display: grid; grid-template-columns: minmax(0, 1fr) 19rem; gap: 1rem 3rem; align-items: start; }
.card { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: .3rem 1rem; margin: 1.25rem 0 0; padding: .9rem 1rem; background: var(--raised); border-radius: 6px; font-size: .9rem; }
.card dt { color: var(--quiet); }
.card dd { margin: 0; overflow-wrap: anywhere; }
.code-version { font: .8rem/1.6 ui-monospace, "SF Mono", Menlo, Consolas, monospace; }
.place { color: var(--quiet); }
.change p, p.change { max-width: none; }
.change summary { font-size: .9rem; padding: .1rem 0; }
pre.listing { margin: .4rem 0; padding: .5rem .8rem; background: var(--raised); border-radius: 4px; line-height: 1.3; }
.listing code { overflow-wrap: normal; }
.listing [data-line]::before { content: attr(data-line); display: inline-block; min-width: 3ch; margin-right: 2ch; text-align: right; color: var(--quiet); }
.difference { display: grid; grid-template-columns: 7.5rem minmax(0, 1fr); gap: .4rem 1rem; max-width: none; }
.change + h3 { margin-top: 1rem; }
.difference dt { font-weight: 600; }
.difference dd { margin: 0; }
.frame { font-size: .85rem; color: var(--quiet); }
.details:has(.fold) { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr)); gap: 0 1.5rem; margin-top: 1.5rem; }
.details > section:has(> .fold[open]) { grid-column: 1 / -1; }
.fold > summary { border-top: 1px solid var(--rule); }
.fold > summary h2 { display: inline; margin: 0; padding: 0; border: 0; font-size: 1rem; }
.fold[open] { margin-bottom: 1.5rem; }
.downloads { list-style: none; padding: 0; display: flex; flex-wrap: wrap; gap: .6rem 1.5rem; max-width: none; }
.copy-status { font-size: .875rem; color: var(--good); margin-left: .6rem; }
.terms { display: block; font: 400 .8rem/1.4 system-ui, sans-serif; color: var(--quiet); }
.cap { font: 600 .8rem/1 system-ui, sans-serif; letter-spacing: .04em; border: 1px solid var(--strong-rule); border-radius: 3px; padding: .1rem .35rem; vertical-align: .15em; }
.basis { font: 400 .8rem/1 system-ui, sans-serif; color: var(--quiet); }
summary { cursor: pointer; padding: .35rem 0; color: var(--link); }
.standing { border-left: 4px solid var(--quiet); background: var(--raised); padding: .6rem .9rem; }
.standing.bug { border-color: var(--bad); background: var(--bad-ground); }
.standing.outside-fault-model { border-color: var(--info); }
.standing.outside-fault-model strong { color: var(--info); }
.reproduce { max-width: none; display: flex; flex-wrap: wrap; align-items: center; gap: .5rem .75rem; }
.reproduce code { background: var(--raised); border: 1px solid var(--rule); border-radius: 4px; padding: .4rem .8rem; user-select: all; -webkit-user-select: all; }
.reproduce span:first-child { font-size: .875rem; color: var(--quiet); }
.facts { display: grid; gap: .35rem 3rem; grid-template-columns: repeat(auto-fit, minmax(min(100%, 27rem), 1fr)); max-width: none; }
.faults { max-width: none; }
.facts > div { display: grid; align-content: start; grid-template-columns: 8rem minmax(0, 1fr); gap: 1rem; }
.facts dt { color: var(--quiet); }
.facts dd { margin: 0; }
.steps li, .faults li { margin: .35rem 0; padding-left: .25rem; }
.cases { list-style: none; padding: 0; max-width: none; }
.cases li { margin: .3rem 0; }
.failures { border-left: 2px solid var(--rule); padding-left: 1rem; margin: 1rem 0; }
.failures.bug { border-color: var(--bad); }
.failures h3 { margin-top: 0; }
.failures h3 .quiet { font-weight: 400; }
.letter { display: inline-block; min-width: 1.35rem; text-align: center; font: 700 .8rem/1.35rem system-ui, sans-serif; color: var(--bad); border: 1.5px solid var(--bad); border-radius: 3px; margin-right: .45rem; text-decoration: none; }
:target { outline: 2px solid var(--focus); outline-offset: 2px; }
@media (max-width: 60rem) {
  .opening { grid-template-columns: minmax(0, 1fr); }
}
@media (max-width: 40rem) {
  main { padding: 1rem 1rem 4rem; }
  h1.sentence { font-size: 1.4rem; }
  button, select, input[type="search"] { min-height: 2.5rem; min-width: 2.5rem; }
  .filters fieldset label { display: inline-flex; align-items: center; min-height: 2.5rem; }
  .facts > div, .difference { grid-template-columns: minmax(0, 1fr); gap: 0; }
}
@media print {
  main { max-width: none; padding: 0; }
  .skip, nav { display: none; }
  h2, h3 { break-after: avoid; }
  tr, figure, .standing { break-inside: avoid; }
}
`;

/** Tables: lines between rows only, aligned numbers, and horizontal scrolling on narrow screens. */
const TABLES = `
.scroll { overflow-x: auto; max-width: 100%; margin: .75rem 0 1.25rem; }
table { border-collapse: collapse; width: 100%; font-size: .9rem; line-height: 1.45; }
caption { text-align: left; color: var(--quiet); font-size: .875rem; padding-bottom: .4rem; }
th, td { text-align: left; vertical-align: top; padding: .4rem .9rem .4rem 0; border-bottom: 1px solid var(--rule); font-weight: 400; }
thead th { color: var(--quiet); font-size: .8rem; line-height: 1.3; vertical-align: bottom; border-bottom-color: var(--strong-rule); }
tbody th[scope="row"] { font-weight: 600; }
tbody th .quiet { font-weight: 400; display: block; }
th.wide { min-width: 15rem; max-width: 24rem; }
.number, .numbers td, .numbers thead th + th { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
.numbers thead th + th { white-space: normal; min-width: 4.5rem; }
.numbers thead th.name { text-align: left; }
.numbers .prose, .numbers thead th.prose { text-align: left; white-space: normal; min-width: 16rem; padding-left: 1.2rem; }
.choices th[scope="row"] { white-space: nowrap; }
.choices p { margin: 0 0 .3rem; }
.choices p .quiet { display: block; font-size: .8rem; }
@media (min-width: 60rem) { .choices td[data-label="scope"] { width: 32%; } }
.cost th, .cost td { vertical-align: middle; }
.cost th[scope="row"] { white-space: nowrap; }
.cost th small { display: block; max-width: 16rem; white-space: normal; font-weight: normal; }
.profile .first { border-left: 1px solid var(--rule); padding-left: .9rem; }
.profile th[scope="colgroup"] { color: inherit; font-weight: 600; font-size: .875rem; }
.profile thead tr:first-child > * { border-bottom: 0; padding-bottom: 0; }
.differences th[scope="row"] { white-space: normal; max-width: 26rem; }
.differences th .quiet { font-size: .8rem; }
.differences .share svg { border-left: 1px solid var(--strong-rule); }
.findings { list-style: none; padding: 0; }
.findings li { margin: .4rem 0; }
.measure { white-space: nowrap; font-variant-numeric: tabular-nums; }
.measure .quiet { display: block; font-size: .8rem; }
.share { display: inline-flex; align-items: center; gap: .6rem; }
.share svg { flex: none; width: clamp(2.5rem, 4vw, 4rem); height: .8rem; }
.share .all { fill: var(--raised); stroke: var(--strong-rule); vector-effect: non-scaling-stroke; }
.share .part { fill: var(--ok); }
.share .few { fill-opacity: .4; }
@media (max-width: 48rem) {
  .stacked, .stacked tbody, .stacked tr, .stacked th, .stacked td, .stacked caption { display: block; }
  .stacked thead, .stacked td:empty { display: none; }
  .stacked th[scope="row"] { border-bottom: 0; padding-bottom: 0; max-width: none; }
  .stacked td { border-bottom: 0; padding: .15rem 0; }
  .stacked.numbers td, .stacked td.number { text-align: left; white-space: normal; padding-left: 0; }
  .stacked tr { border-bottom: 1px solid var(--rule); padding-bottom: .6rem; }
  .stacked td .quiet { display: inline; }
  .cost td[data-label] { display: grid; grid-template-columns: 9rem minmax(0, 1fr); gap: .5rem; }
  .cost .measure { white-space: normal; }
  .profile .first { border-left: 0; padding-left: 0; }
  .measure .quiet { white-space: nowrap; }
  .stacked td[data-label]::before, .operations td[data-label]::before { content: attr(data-label) ": "; color: var(--quiet); }
  .operations, .operations tbody, .operations tr, .operations caption { display: block; }
  .operations thead { display: none; }
  .operations th, .operations td, .operations td.number { display: inline; border: 0; padding: 0 .7rem 0 0; text-align: left; }
  .operations td:has(code) { display: block; }
  .operations tr { border-bottom: 1px solid var(--rule); padding: .4rem .5rem; }
}
.numbers td.name { text-align: left; }
.boundary .expected { border: 1.5px solid var(--strong-rule); border-radius: 3px; padding: 0 .45em; }
.boundary th[scope="row"] { min-width: 14rem; }
.verdict { font-weight: 600; white-space: nowrap; }
.verdict.holds { color: var(--good); }
.verdict.violated { color: var(--bad); }
.verdict.unknown, .verdict.partly-tested { color: var(--info); }
.verdict.vacuous, .other-code .verdict.holds { color: var(--quiet); }
.strength { font-size: .78rem; line-height: 1.4; color: var(--quiet); }
.operations { font-size: .85rem; }
.operations th, .operations td { padding-right: .8rem; }
.operations tbody th { white-space: nowrap; font-variant-numeric: tabular-nums; font-weight: 400; }
.operations td:has(code) { min-width: 12rem; }
.operations .cited { background: var(--bad-ground); }
.operations .nemesis { color: var(--quiet); background: var(--raised); }
.operations tr > :first-child { padding-left: .5rem; }
.notes { margin: .5rem 0; padding-left: 1.1rem; font-size: .9rem; white-space: pre-wrap; overflow-wrap: anywhere; }
.traffic td.number, .traffic tbody th { white-space: nowrap; }
.outcome { white-space: nowrap; }
.outcome.ok { color: var(--ok); }
.outcome.fail { color: var(--fail); }
.outcome.info { color: var(--info); }
details.value summary { padding: 0; color: inherit; }
details.value > code { display: block; max-height: 20rem; overflow-y: auto; background: var(--raised); padding: .4rem; }
`;

/** Pictures. Outcomes differ in shape and in colour. */
const TIMELINE = `
.tools { display: flex; flex-wrap: wrap; align-items: center; gap: .4rem; margin: .4rem 0; font-size: .875rem; }
.tools .where { margin-left: .5rem; font-variant-numeric: tabular-nums; }
.filters { display: flex; flex-wrap: wrap; align-items: end; gap: .5rem 1rem; font-size: .875rem; margin: .75rem 0 .25rem; }
.filters label > span, .filters legend { display: block; color: var(--quiet); font-size: .8rem; padding: 0; }
.filters fieldset { border: 0; padding: 0; margin: 0; }
.filters fieldset label { margin-right: .8rem; }
.filters input[type="checkbox"] { margin: 0 .3rem 0 0; vertical-align: -.1em; }
.filters select { max-width: 11rem; }
.filters input[type="search"] { width: 13rem; }
.pin { border: 1px solid var(--focus); border-left-width: 4px; border-radius: 4px; padding: .5rem 1rem .8rem; margin: .75rem 0; background: var(--ground); }
.pin-head { display: flex; gap: 1rem; justify-content: space-between; align-items: start; }
.pin-head h3 { margin: .4rem 0; overflow-wrap: anywhere; }
.pin-head .tools { flex-wrap: nowrap; }
.pin-facts { display: grid; grid-template-columns: 5rem minmax(0, 1fr); gap: .2rem .8rem; max-width: none; font-size: .9rem; margin: .3rem 0; }
.pin-facts dt { color: var(--quiet); }
.pin-facts dd { margin: 0; overflow-wrap: anywhere; white-space: pre-line; max-height: 14rem; overflow-y: auto; }
.messages { font-size: .85rem; max-height: 18rem; overflow-y: auto; max-width: none; }
#history-place .scroll { max-height: 32rem; overflow: auto; border-bottom: 1px solid var(--rule); }
.cycle .edge path { fill: none; stroke: var(--bad); stroke-width: 1.5; }
.cycle marker path { fill: var(--bad); }
.cycle .edge text { paint-order: stroke; stroke: var(--ground); stroke-width: 5px; }
.cycle .transaction rect { fill: var(--raised); stroke: var(--strong-rule); }
.cycle .transaction .name { font-weight: 700; fill: var(--ink); }
.cycle .transaction .what { font: 11px/1 ui-monospace, "SF Mono", Menlo, Consolas, monospace; }
.operations [aria-current] { outline: 2px solid var(--focus); outline-offset: -2px; }
figure { margin: 1.25rem 0 2rem; }
figcaption { color: var(--quiet); font-size: .9rem; }
figcaption b { color: var(--ink); font-weight: 600; }
.timeline { display: grid; grid-template-columns: max-content max-content; max-height: max(20rem, 80vh); overflow: auto; margin: .25rem 0; }
.timeline .names { position: sticky; left: 0; background: var(--ground); z-index: 1; }
.timeline .axis { grid-column: 2; position: sticky; bottom: 0; background: var(--ground); border-top: 1px solid var(--rule); text-anchor: middle; }
.axis-note { margin: 0; font-size: .85rem; }
.ready .timeline { overflow-x: hidden; }
.ready .timeline .plot { cursor: grab; touch-action: pan-y; user-select: none; -webkit-user-select: none; }
.patterns { position: absolute; }
svg text { font: 11px/1 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; fill: var(--ink); }
svg .detail, svg .tick { fill: var(--quiet); }
.names text { font-size: 12px; font-weight: 600; }
.names .detail { font-weight: 400; font-size: 11px; }
.plot .ground { fill: transparent; }
.plot .faded { opacity: .2; }
.plot .point { fill: var(--ink); stroke: var(--ground); }
.plot .grid { stroke: var(--rule); stroke-width: 1; }
.plot .lane { stroke: var(--rule); stroke-width: 1; stroke-dasharray: 1 3; }
.plot .label { font: 11px/1 ui-monospace, "SF Mono", Menlo, Consolas, "Liberation Mono", monospace; fill: var(--quiet); white-space: pre; }
.plot .label.cited { fill: var(--bad); font-weight: 700; paint-order: stroke; stroke: var(--ground); stroke-width: 3px; }
.plot a { text-decoration: none; cursor: pointer; }
.plot a:focus { outline: none; }
.plot a:focus-visible .bar { stroke: var(--focus); stroke-width: 3; }
.fault .strip { fill: currentColor; fill-opacity: .2; stroke: currentColor; stroke-opacity: .6; }
.fault .band { fill: currentColor; fill-opacity: .07; }
.fault text { font-size: 10.5px; }
.fault.network, .faults .network::marker { color: var(--network); }
.fault.process, .faults .process::marker { color: var(--process); }
.fault.clock, .faults .clock::marker { color: var(--clock); }
.fault.messages, .faults .messages::marker { color: var(--messages); }
.faults li::marker { font-weight: 700; }
.fault.waiting .band { fill-opacity: 0; }
.fault.waiting, .faults .waiting::marker { color: var(--quiet); }
.heal { stroke: var(--good); stroke-width: 1.5; stroke-dasharray: 5 3; }
.op .bar { stroke: var(--ground); stroke-width: 1; }
.op.ok .bar { fill: var(--ok); }
.op.fail .bar { fill: var(--ground); stroke: var(--fail); stroke-width: 1.5; }
.op .cross { stroke: var(--fail); stroke-width: 2; fill: none; }
.op.info .bar { fill: url(#hatch); stroke: var(--info); stroke-width: 1; }
.op.info .fade { fill: url(#fading); }
.op.observed .bar { fill: var(--observed); }
.op .ring { fill: var(--bad-ground); stroke: var(--bad); stroke-width: 2; }
.pinned .op .ring { fill: var(--ground); stroke: var(--focus); stroke-dasharray: 4 3; }
.hatch-ground { fill: var(--ground); }
.hatch-line { fill: var(--info); }
.fading-from { stop-color: var(--info); stop-opacity: .55; }
.fading-to { stop-color: var(--info); stop-opacity: 0; }
.legend { display: flex; flex-wrap: wrap; gap: .2rem 1.4rem; list-style: none; padding: 0; font-size: .85rem; color: var(--quiet); max-width: none; }
.legend li { display: flex; align-items: center; gap: .45rem; }
@media print { .timeline { max-height: none; } }
`;

/** Plots. Outcomes differ in shape and in colour. */
const PLOTS = `
.charts { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 28rem), 1fr)); gap: 0 2rem; }
.chart { margin: .75rem 0; }
.chart svg { width: 100%; height: auto; display: block; }
.chart .grid { stroke: var(--rule); }
.chart .tick { fill: var(--quiet); }
.chart .idle { fill: var(--strong-rule); }
.fault-band { fill: currentColor; fill-opacity: .08; }
.fault-band.network { color: var(--network); }
.fault-band.process { color: var(--process); }
.fault-band.clock { color: var(--clock); }
.fault-band.messages { color: var(--messages); }
.fault-band.waiting { fill-opacity: 0; }
.dots.ok { fill: var(--ok); }
.dots.fail { stroke: var(--fail); stroke-width: 1.5; fill: none; }
.dots.info { stroke: var(--info); fill: var(--ground); }
.layer.ok { fill: var(--ok); fill-opacity: .75; }
.layer.fail { fill: var(--fail); fill-opacity: .75; }
.layer.info { fill: var(--info); fill-opacity: .75; }
.side.majority { fill: none; stroke: var(--ok); stroke-width: 2; }
.side.minority { fill: var(--network); }
.goodput { fill: none; stroke: var(--ok); stroke-width: 2; }
.goodput.invoked { stroke: var(--quiet); stroke-width: 1; stroke-dasharray: 3 3; }
.read { fill: var(--ok); fill-opacity: .6; }
.read.stale { fill: var(--bad); fill-opacity: .8; }
.truth { stroke: var(--ink); stroke-dasharray: 4 3; }
.belief { fill: none; stroke: var(--clock); stroke-opacity: .5; }
.interval { stroke: var(--clock); stroke-width: 2; }
.likelihood { fill: none; stroke: var(--ok); stroke-width: 2; }
circle.likelihood { fill: var(--ok); stroke: none; }
.necessity { list-style: none; padding: 0; }
.necessity .needed b { color: var(--bad); }
.necessity .spare { color: var(--quiet); }
.linearization { max-width: none; }
.linearization text { font: 11px var(--mono, monospace); fill: var(--ink); }
.linearization rect.possible { fill: var(--ok); fill-opacity: .35; stroke: var(--ok); }
.linearization rect.open { fill: none; stroke: var(--info); stroke-dasharray: 5 3; }
.linearization rect.stuck { fill: none; stroke: var(--bad); stroke-width: 2; }
.linearization .point circle { fill: var(--ink); }
.linearization .point text { fill: var(--ground); font-weight: 700; }
.interval.wrong { stroke: var(--bad); stroke-width: 3; }
`;

/** The sequence diagram, and the panels of states. */
const SEQUENCE = `
.hue-0 { --hue: var(--ok); } .hue-1 { --hue: var(--info); } .hue-2 { --hue: var(--good); }
.hue-3 { --hue: var(--fail); } .hue-4 { --hue: var(--process); } .hue-5 { --hue: var(--clock); }
.headline { margin-top: -.75rem; }
.headline nav { float: right; margin-left: 1rem; }
.headline .overline { margin: 0; max-width: none; font-size: .875rem; }
.headline h1.sentence { font-size: 1.5rem; margin: .1rem 0 .3rem; max-width: none; }
.price { --bad: var(--process); --bad-ground: color-mix(in srgb, var(--process) 10%, var(--ground)); }
.price .standing { margin: .4rem 0 .6rem; padding: .4rem .9rem; max-width: none; border-color: var(--process); font-size: .95rem; }
.headline .witness { margin: 0 0 .6rem; font-size: .95rem; line-height: 1.4; max-width: none; }
.caption { margin: .3rem 0 .8rem; max-width: none; font-size: .8rem; color: var(--quiet); }
.caption label { margin-left: .8rem; color: var(--link); white-space: nowrap; cursor: pointer; }
.caption input { vertical-align: middle; }
.sequence { --hue: var(--ink); overflow: auto; border-top: 1px solid var(--rule); }
.sequence.wide { max-height: 70vh; border-bottom: 1px solid var(--rule); }
.sequence:focus-visible { outline: 2px solid var(--focus); }
.sequence svg { display: block; }
.sequence text { font-size: 12px; fill: var(--hue); text-anchor: middle; white-space: pre; }
.sequence .heads { position: sticky; top: 0; background: var(--ground); }
.sequence .heads text { font-size: 13px; font-weight: 700; }
.sequence .lifeline { stroke: var(--strong-rule); }
.sequence .outage { stroke: var(--process); stroke-width: 7; stroke-dasharray: 2 3; }
.sequence .wall { fill: var(--process); }
.sequence .wall rect { fill-opacity: .07; }
.sequence .bricks { stroke: var(--process); stroke-width: 8; stroke-opacity: .5; }
.sequence .partial .bricks { stroke-dasharray: 12 10; }
.sequence .missed { fill: var(--ground); stroke: var(--hue); }
.sequence .side path { fill: none; stroke: var(--process); }
.sequence .heads .side text { fill: var(--process); font-size: 11px; font-weight: 400; }
.sequence .waiting { stroke: var(--hue); stroke-width: 6; stroke-opacity: .4; }
.sequence .row * { scroll-margin: 2rem 0 min(45vh, 19rem); }
.sequence.wide .row * { scroll-margin-bottom: 8rem; }
.ready .sequence .row { cursor: pointer; }
.sequence .ground { fill: var(--focus); fill-opacity: 0; }
.ready .sequence .row:hover .ground { fill-opacity: .06; }
.ready .sequence .row.selected .ground { fill-opacity: .14; }
.sequence .row .time { fill: var(--quiet); font-size: 11px; font-weight: 400; text-anchor: start; }
.sequence .label { text-anchor: start; paint-order: stroke; stroke: var(--ground); stroke-width: 3px; }
.sequence .label.end { text-anchor: end; }
.sequence .link { font-weight: 700; text-decoration: underline; }
.sequence .difference { font-weight: 700; }
.sequence .shaft { fill: none; stroke: var(--hue); stroke-width: 1.4; }
.sequence .reply { stroke-dasharray: 5 3; stroke-width: 1.1; }
.sequence .tip { fill: var(--hue); }
.sequence .cross { stroke: var(--bad); stroke-width: 2; }
.sequence .box { fill: var(--ground); stroke: var(--hue); }
.sequence .write .box { fill: var(--raised); stroke-opacity: .4; }
.sequence .election { --hue: var(--observed); }
.sequence .election text, .sequence .violation text { font-weight: 700; }
.sequence .violation { --hue: var(--bad); }
.sequence .violation .box { fill: var(--bad-ground); }
.sequence .fault .box { fill: color-mix(in srgb, var(--process) 12%, var(--ground)); stroke: none; }
.sequence .fault text { text-anchor: start; }
.sequence .finding .box { fill: color-mix(in srgb, var(--info) 14%, var(--ground)); stroke: var(--info); }
.sequence .finding text { font-weight: 700; }
.sequence .code { fill: var(--quiet); font-size: 11px; font-style: italic; font-weight: 400; }
.sequence.overflowing + .caption::before { content: "Scroll sideways for the rest. "; font-weight: 700; }
#sequence-tools > span:not([hidden], :empty) + span::before { content: " · "; }
.headline .where { margin: -.3rem 0 .6rem; max-width: none; font-size: .9rem; overflow-wrap: anywhere; }
.headline.long h1.sentence { font-size: 1.2rem; }
.sequence .folded { --hue: var(--quiet); }
.sequence .folded .box { fill: var(--raised); stroke: none; }
.step-details:not([hidden]) { position: sticky; bottom: 0; display: flex; gap: 0 1.5rem; max-height: min(40vh, 17rem); padding-right: 3rem; font-size: .85rem; }
.step-details > div { flex: 1 1 0; min-width: 0; overflow-y: auto; }
.step-details p { margin: .3rem 0; max-width: none; line-height: 1.35; }
.step-details > button { position: absolute; top: .4rem; right: .4rem; }
.panels { display: flex; flex-wrap: wrap; gap: .6rem; align-items: start; }
.panel { width: auto; max-width: 100%; padding: .2rem .5rem .4rem; border: 1px solid var(--rule); border-radius: 6px; border-collapse: separate; border-spacing: 2px; font-size: .8rem; line-height: 1.5; }
.panel caption { caption-side: bottom; padding: .2rem .2rem 0; color: var(--ink); font-size: .8rem; line-height: 1.3; }
.panel th, .panel td { padding: 0 .25rem; border: 0; vertical-align: middle; }
.panel th[scope="col"] { color: var(--quiet); font-size: .7rem; text-align: center; }
.panel th[scope="row"] { white-space: nowrap; }
.panel small { color: var(--process); font-weight: 400; font-style: italic; }
.panel .out { background: repeating-linear-gradient(135deg, var(--raised) 0 4px, var(--ground) 4px 8px); }
.panel .entry { min-width: 1.6rem; border: 1px solid var(--strong-rule); text-align: center; background: color-mix(in srgb, var(--hue) 28%, var(--ground)); }
.panel .committed { outline: 2px solid var(--ink); outline-offset: -1px; font-weight: 700; }
.conflict .committed { outline-color: var(--bad); }
@media (max-width: 40rem) {
  .headline nav { float: none; margin: 0; }
  .headline h1.sentence { font-size: 1.25rem; }
  .step-details:not([hidden]) { flex-direction: column; }
  .step-details > div { flex-basis: auto; }
}
`;

/** The index and the pages of systems. */
const OVERVIEW = `
main.index { padding-top: 0; max-width: 84rem; }
.index header > nav { margin-top: .6rem; }
.index h1 { margin-bottom: .3rem; max-width: none; }
.index .lead { margin: 0; max-width: none; }
.toolbar { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: center; gap: 0 2rem; }
.toolbar ul { display: flex; flex-wrap: wrap; gap: .3rem 1.5rem; padding: 0; list-style: none; }
.toolbar .filters { margin: 0; }
.toolbar .filters label { display: flex; flex-flow: row wrap; align-items: center; gap: 0 .5rem; }
.systems thead th { color: var(--ink); font-size: .9rem; font-weight: 600; vertical-align: top; }
#systems > p { margin: 0 0 .4rem; max-width: none; font-size: .9rem; }
.systems .absent { color: var(--quiet); font-size: .85rem; }
.systems .given-up { color: var(--process); }
.systems small { color: var(--quiet); font-size: .78rem; font-weight: 400; }
.systems a small { color: inherit; }
.systems .cap { border: 0; padding: 0; vertical-align: baseline; color: var(--ink); }
.systems .example { font-size: .78rem; white-space: nowrap; }
.systems a { display: inline-block; min-height: 1.5rem; }
@media (min-width: 48.01rem) {
  .systems tbody th, .systems td { padding: .05rem .6rem .05rem 0; }
  .systems tbody th { white-space: nowrap; }
  .systems small { display: block; }
  .systems tbody small { margin-top: -.25rem; line-height: 1.25; white-space: normal; }
}
th[scope="rowgroup"] { padding-top: 1rem; color: var(--quiet); font-size: .8rem; letter-spacing: .04em; text-transform: uppercase; }
td .cases, td .cases li { margin: 0; }
#notes p { white-space: pre-line; }
.bar-charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(22rem, 100%), 1fr)); gap: 1.5rem 3rem; margin: .75rem 0 1.5rem; }
.bar-chart { display: grid; grid-template-columns: fit-content(55%) minmax(0, 1fr) auto; gap: .25rem .6rem; align-items: center; align-content: start; margin: 0; font-size: .875rem; }
.bar-chart figcaption { grid-column: 1 / -1; }
.bar-chart figcaption .quiet { display: block; min-height: 3em; }
.bar-chart p { display: contents; }
.bar-chart svg { width: 100%; height: .9rem; fill: var(--ok); border-left: 1px solid var(--strong-rule); }
.bar-chart .CP svg { fill: var(--network); }
.bar-chart .neither svg { fill: var(--strong-rule); }
.heat td { text-align: center; font-variant-numeric: tabular-nums; padding: .4rem .3rem; border-left: 2px solid var(--ground); }
.heat th[scope="row"] { font-weight: 400; white-space: nowrap; }
.heat td .quiet { font-size: .8em; color: inherit; }
.heat thead th + th { vertical-align: bottom; text-align: center; padding: .3rem 0; }
.heat { width: auto; }
.heat td { min-width: 5rem; }
.heat-none { color: var(--quiet); }
.heat-0 { background: var(--raised); }
.heat-2 { background: color-mix(in srgb, var(--bad) 22%, var(--ground)); }
`;

/** The part of the stylesheet for the calls and rows of an atomicity test. */
const CALLS = `
.calls, .states { table-layout: fixed; min-width: 44rem; }
.calls th, .calls td { border-left: 4px solid transparent; padding: .1rem 1rem .1rem .4rem; }
.calls thead th { padding-bottom: .4rem; }
.calls thead b { color: var(--ink); font-size: 1rem; }
.calls td { border-bottom: 0; }
.calls td.step { position: relative; }
.calls td.lanes-2 { padding-left: calc(.4rem + 7px); }
.calls td.lanes-3 { padding-left: calc(.4rem + 14px); }
.calls .transaction { position: absolute; top: 0; bottom: 0; left: -2px; width: 4px; background: var(--ok); }
.calls .lane-1 { left: 5px; }
.calls .lane-2 { left: 12px; }
.calls .begins { top: 5px; }
.calls .ends { bottom: 5px; }
.key-fact { font-size: 1.1rem; font-weight: 600; white-space: pre-wrap; }
.calls tfoot td { border-top: 1px solid var(--strong-rule); padding-top: .4rem; }
.calls .sent td { border-bottom: 1px solid var(--strong-rule); padding-block: .4rem; }
.snippet code { white-space: pre-wrap; }
.calls summary { padding: 0 .4rem; font-size: .8rem; color: var(--quiet); }
.call { padding: .15rem .4rem; border: 1px solid transparent; border-radius: 4px; }
.call > * { display: block; }
.call.proof { border-color: var(--bad); background: var(--bad-ground); }
.call:not(.proof) .reply { overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
.call .fate { color: var(--info); font-size: .8rem; font-weight: 600; }
.call .source { color: var(--quiet); font-size: .8rem; float: right; margin-left: .6rem; overflow-wrap: anywhere; }
.calls .time { width: 6.5rem; white-space: nowrap; color: var(--quiet); font-size: .8rem; }
.states th, .states td { padding-left: .5rem; }
.states .actual { background: var(--bad-ground); }
.states th.actual { color: var(--bad); font-weight: 600; }
.states .row + .row { margin-top: .3rem; padding-top: .3rem; border-top: 1px dashed var(--strong-rule); }
.states .differs, .states .differs * { color: var(--good); font-weight: 700; }
.matrix a { display: block; color: var(--ink); font-size: .8rem; }
`;

/** The stylesheet of all pages. It is marked as pure, so that the bundler leaves it out of the page's script. */
export const STYLESHEET: string = /* @__PURE__ */ [
  COLOURS,
  PAGE,
  TABLES,
  TIMELINE,
  PLOTS,
  SEQUENCE,
  OVERVIEW,
  CALLS,
].join('');
