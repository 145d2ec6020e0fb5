/** The part of the stylesheet for the calls and rows of an atomicity test, and the calls of cited operations. */
export const CALLS = `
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
.with-calls { margin-top: -1rem; }
.with-calls .overline { display: none; }
.with-calls h1.sentence { font-size: 1.45rem; margin-bottom: .4rem; max-width: none; }
.with-calls .witness { font-size: .95rem; line-height: 1.45; max-width: none; }
.with-calls .card { margin-top: 0; }
.with-calls .scroll { margin: .25rem 0; }
.with-calls caption { caption-side: bottom; padding-top: .4rem; }
.with-calls .call { padding: 0 .4rem; }
.with-calls .call code { line-height: 1.35; }
.with-calls .call .reply { overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
.calls .time { width: 6.5rem; white-space: nowrap; color: var(--quiet); font-size: .8rem; }
.states th, .states td { padding-left: .5rem; }
.states .actual { background: var(--bad-ground); }
.states th.actual { color: var(--bad); font-weight: 600; }
.states .row + .row { margin-top: .3rem; padding-top: .3rem; border-top: 1px dashed var(--strong-rule); }
.states .differs, .states .differs * { color: var(--good); font-weight: 700; }
.matrix a { display: block; color: var(--ink); font-size: .8rem; }
`;
