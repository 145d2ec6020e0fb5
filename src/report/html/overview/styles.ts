/** The index and the pages of systems. */
export const OVERVIEW = `
main.index { padding-top: 0; max-width: 84rem; }
.index h1 { margin-bottom: .3rem; max-width: none; }
.index .lead { margin: 0; max-width: none; }
.toolbar { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: center; gap: 0 2rem; }
.toolbar ul { display: flex; flex-wrap: wrap; gap: .3rem 1.5rem; padding: 0; list-style: none; }
.toolbar .filters { margin: 0; }
.toolbar .filters label { display: flex; flex-flow: row wrap; align-items: center; gap: 0 .5rem; }
.systems thead th { color: var(--ink); font-size: .9rem; font-weight: 600; vertical-align: top; }
.systems thead th:nth-child(2) { width: 19%; }
.systems small { color: var(--quiet); font-size: .78rem; font-weight: 400; }
.systems .cap { border: 0; padding: 0; vertical-align: baseline; color: var(--ink); }
.systems .example { font-size: .78rem; white-space: nowrap; }
.systems a { display: inline-block; min-height: 1.5rem; }
@media (min-width: 48.01rem) {
  .systems tbody th, .systems td { padding: .05rem .6rem .05rem 0; }
  .systems tbody th { white-space: nowrap; }
  .systems small { display: block; }
  .systems tbody small { margin-top: -.25rem; line-height: 1.25; white-space: normal; }
}
@media (min-width: 78rem) { .systems td { white-space: nowrap; } }
th[scope="rowgroup"] { padding-top: 1rem; color: var(--quiet); font-size: .8rem; letter-spacing: .04em; text-transform: uppercase; }
td .cases, td .cases li { margin: 0; }
#notes p { white-space: pre-line; }
.cap-chart { margin: .75rem 0 1.5rem; max-width: 57.5rem; }
.cap-chart figcaption { margin-top: .5rem; font-size: .875rem; }
.cap-chart svg { display: block; width: 100%; height: auto; }
.cap-chart .narrow { display: none; max-width: 28rem; }
@media (max-width: 50rem) { .cap-chart .wide { display: none; } .cap-chart .narrow { display: block; } }
.cap-chart .grid { stroke: var(--rule); }
.cap-chart .leader { stroke: var(--strong-rule); }
.cap-chart .axis { font-size: 12px; font-weight: 600; }
.cap-chart .cp { color: var(--network); }
.cap-chart .ap { color: var(--ok); }
.cap-chart .system { fill: currentColor; stroke: currentColor; stroke-width: 1.5; }
.cap-chart .system.few { fill: none; }
.cap-chart .system text { font-size: 12px; paint-order: stroke; stroke: var(--ground); stroke-width: 3px; }
.cap-chart .system .violated { fill: var(--bad); }
.heat td { text-align: center; font-variant-numeric: tabular-nums; padding: .4rem .3rem; border-left: 2px solid var(--ground); }
.heat th[scope="row"] { font-weight: 400; white-space: nowrap; }
.heat .correct th[scope="row"] { font-weight: 600; }
.heat td .quiet { font-size: .8em; color: inherit; }
.heat thead th + th { vertical-align: bottom; text-align: center; padding: .3rem 0; }
.heat { width: auto; }
.heat td { min-width: 5rem; }
.heat.steep td { min-width: 0; }
.heat.steep thead th + th span { writing-mode: vertical-rl; transform: rotate(180deg); white-space: nowrap; }
.heat-none { color: var(--quiet); }
.heat-0 { background: var(--raised); }
.heat-1 { background: color-mix(in srgb, var(--bad) 12%, var(--ground)); }
.heat-2 { background: color-mix(in srgb, var(--bad) 22%, var(--ground)); }
.heat-3 { background: color-mix(in srgb, var(--bad) 32%, var(--ground)); }
.heat-4 { background: color-mix(in srgb, var(--bad) 42%, var(--ground)); }
.signatures th[scope="row"] { max-width: 26rem; }
`;
