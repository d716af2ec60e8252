/** The style of `race-html.ts`. */
export const RACE_STYLE = `
.explained{display:grid;grid-template-columns:minmax(0,1fr) 400px;gap:28px}
.explained h2{margin:4px 0 6px}
.explained .lede b{color:var(--ink)}
.explained .lede code{font:13.5px var(--mono)}
.chip{display:inline-block;width:17px;border-radius:2px;background:var(--ink);color:var(--bg);font:650 11px/17px var(--sans);text-align:center;flex:none;vertical-align:1px}
.disc{display:inline-block;width:18px;height:18px;border-radius:50%;font:600 11px/18px var(--sans);text-align:center;color:var(--bg);background:var(--ink);flex:none}
.disc.x{background:var(--bad)}
.race{display:grid;grid-template-columns:minmax(0,1fr) 400px;gap:28px;margin-top:18px;font-size:13px}
.race.alone{grid-template-columns:minmax(0,1fr)}
.race code{font:11.5px/18px var(--mono)}
.race p{margin:0}
.race>[role=region]{overflow-x:auto;padding:0 4px;margin:0 -4px}.race>[role=region]>table{table-layout:fixed;min-width:620px}
.race col.d{width:22px}.race col.t{width:54px}.race col.mid{width:124px}
.race .steps-3 col.mid{width:96px}
.race td,.race th{padding:1.5px 0 1.5px 8px;vertical-align:top;line-height:18px}
.race tbody td{border:0}
.race tr>:first-child{padding-left:0}
.race thead td{border-bottom:1px solid var(--edge)}
.race thead th{padding-bottom:5px;color:var(--ink2)}
.race thead b{color:var(--ink);font-size:13px;font-weight:600}
.race thead p,.step p{display:flex;gap:7px;align-items:baseline}
.race thead p{flex-wrap:wrap;row-gap:0}.race thead p>b{max-width:calc(100% - 26px)}
.race thead p>*,.race thead code,.step p>*,.race .mid span,.race th.mid,.race th.mid b{overflow:hidden;text-overflow:ellipsis;white-space:nowrap;min-width:0}
.race thead p span{flex:none}
.race thead code{display:block}
.race .t{text-align:right;padding-left:0;font-size:12px;color:var(--ink3);white-space:nowrap}
.race th.t{vertical-align:bottom}
.race .key .t{color:var(--ink)}
.race .t a{text-decoration:underline;text-underline-offset:3px;text-decoration-color:var(--edge)}.race .t a:hover{text-decoration-color:var(--ink)}
.race .key>td{padding-top:3px;padding-bottom:3px}
.q .step{color:var(--ink3);font-size:12px}
.q .step.end{color:var(--ink2);font-size:13px}
.step code{white-space:normal;overflow-wrap:anywhere;display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:2}
.step p:last-child{flex-wrap:wrap;row-gap:0}
.step.note p>:first-child:not(.at){white-space:normal}
.step .ans{flex-shrink:2;max-width:75%}
.q .step .ans{flex-shrink:0;max-width:40%}
.q .step .at{max-width:40%}
.key .ans{color:var(--ink2)}
.step .at{margin-left:auto;flex:none;max-width:100%;font:11px/18px var(--mono)}
.step.unsent code{text-decoration:line-through}
.step.x{background:var(--bad-t);margin:-2px -4px;padding:2px 4px;border-radius:2px}
.step.x .ans,.step.x .at{color:var(--bad);font-weight:600}
.step .wait{color:var(--lead-x);border-left:2px dotted var(--lead);padding-left:8px}
.race .fault{border-radius:4px;padding:3px 8px;background:var(--fault);color:var(--on-fault);font-size:12.5px}
.race .fault b{font-weight:600}
.race th.mid{text-align:center;padding-left:0}
.race th.mid b{display:block}
.race td.mid{padding-left:20px;padding-right:12px;background:linear-gradient(var(--tone),var(--tone)) 20px 0/calc(100% - 32px) 100% no-repeat;--tone:var(--panel);text-align:center}
.race td.mid.locked{--tone:var(--lead-t);color:var(--lead-x);font-size:12px}
.race td.mid.x{--tone:var(--bad-t);color:var(--bad)}
.race .mid div{position:relative}
.race .mid span{display:block}
.race .mid .new{font-weight:700;font-size:14px}
.race .mid i{position:absolute;font:15px/18px var(--sans);color:var(--ink)}
.race .mid .l{left:-16px}.race .mid .r{right:-15px}
.race .verdict{display:flex;gap:8px;border-top:1px solid var(--edge);margin-top:6px;padding-top:7px;overflow-wrap:anywhere}
.verdict>:first-child{flex:0 0 76px;text-align:right;font-size:12px;color:var(--ink3)}
.verdict b{color:var(--bad);font-weight:600;margin-right:6px}
.verdict small{display:block;color:var(--ink3);font-size:12px}
.code header{display:flex;gap:12px;align-items:baseline;margin:16px 0 5px;color:var(--ink2)}
.code header:first-child{margin-top:0}
.code header h2,.code p code{color:var(--ink)}
.code header code{overflow-wrap:anywhere}
.code>p{color:var(--ink2)}
.code table{table-layout:auto!important;font-size:12.5px}
.race .code tbody td,.code tbody th{border-bottom:1px solid var(--line);padding:3px 0 3px 8px;color:var(--ink);white-space:normal;overflow-wrap:anywhere}
.src{background:var(--panel);border-radius:4px;padding:6px 0;color:var(--ink2)}
.src .ln{display:grid;grid-template-columns:47px 30px minmax(0,1fr);font:11px/18px var(--mono)}
.src .ln>:first-child{display:flex;padding-left:4px;gap:1px}
.src .ln code{font-size:11px;text-indent:-2ch;white-space:pre-wrap;overflow-wrap:anywhere}
.src .on{background:var(--quiet);color:var(--ink)}
.src .ln.x{background:var(--bad-t);color:var(--bad)}
.src .gap{padding-left:51px;line-height:14px}
.src .cut{display:flex;align-items:center;gap:8px;padding:2px 0 2px 4px;font:600 12px/18px var(--sans);color:var(--fault-x)}
.src .cut:after{content:"";flex:1;min-width:16px;border-top:1.5px dashed var(--fault-l)}
@media (max-width:1100px){.race,.explained{grid-template-columns:minmax(0,1fr);gap:14px}.race col.mid{width:96px}}
@media (max-width:700px){.race>[role=region]>table{display:block;min-width:0}.race>[role=region]>table>:is(thead,tbody){display:block}
.race>[role=region] thead tr{display:grid;grid-template-columns:minmax(0,1fr)}.race>[role=region] thead :is(td,.t,.mid){display:none}.race>[role=region] thead th{padding:3px 0}
.race>[role=region] tbody tr{display:grid;grid-template-columns:22px 40px minmax(0,1fr)}.race>[role=region] tbody td:nth-child(n+3){grid-column:3}
.race tbody td:nth-child(n+3):empty,.race td.mid:not([data-name]),.race .mid i{display:none}.race td[data-letter]{position:relative;padding-left:30px}
.race td[data-letter]:before{content:attr(data-letter);position:absolute;left:7px;width:17px;border-radius:2px;background:var(--quiet);font:650 11px/17px var(--sans);text-align:center}
.race td.mid[data-name]{order:1;display:flex;gap:6px;margin-left:26px;padding:0 4px;background:var(--tone)}.race td.mid:before{content:attr(data-name) ":"}.race .mid div{min-width:0}.race .step p{flex-wrap:wrap;row-gap:0}}
@media (forced-colors:active){.chip,.disc,.step.x,.src .ln.x{border:1px solid CanvasText}}`;
