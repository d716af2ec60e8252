import { MONO, SANS } from "./palette.ts";

/** The style of `race-html.ts`. */
export const RACE_STYLE = `
.top.explained{grid-template-columns:minmax(0,1fr) 400px;gap:28px;margin-top:14px}
.explained h1{font-size:25px;overflow-wrap:anywhere}
.explained .lede{max-width:none;font-size:16px;margin-top:6px}
.explained .lede b{color:var(--ink);font-weight:600}
.explained .lede code{font:14px ${MONO};color:var(--ink)}
.explained .replay{margin-top:4px}
.chip{display:inline-block;width:17px;border-radius:2px;background:var(--ink);color:var(--bg);font:650 11px/17px ${SANS};text-align:center;flex:none;vertical-align:1px}
.disc{display:inline-block;width:18px;height:18px;border:1.25px solid var(--ink2);border-radius:50%;font:600 11px/15.5px ${SANS};text-align:center;color:var(--ink);background:var(--bg);flex:none}
.disc.x{background:var(--badtext);border-color:var(--badtext);color:var(--bg)}
.race{display:grid;grid-template-columns:minmax(0,1fr) 400px;gap:28px;margin-top:18px;font-size:13px}
.race.alone{grid-template-columns:minmax(0,1fr)}
.race code{font:11.5px/18px ${MONO}}
.race p{margin:0}
.race>div>table{table-layout:fixed}
.race col.d{width:22px}.race col.t{width:54px}.race col.mid{width:124px}
.race .steps-3 col.mid{width:96px}
.race td,.race th{padding:1.5px 0 1.5px 8px;vertical-align:top;line-height:18px}
.race tbody td{border:0}
.race tr>:first-child{padding-left:0}
.race thead td{border-bottom:1px solid var(--rule2)}
.race thead th{padding-bottom:5px;color:var(--ink2)}
.race thead b{color:var(--ink);font-size:13px;font-weight:600}
.race thead p,.step p{display:flex;gap:7px;align-items:baseline}
.race thead p>*,.race thead code,.step p>*,.race .mid span,.race th.mid,.race th.mid b{overflow:hidden;text-overflow:ellipsis;white-space:nowrap;min-width:0}
.race thead p span{flex:none}
.race thead code{display:block}
.race .t{text-align:right;padding-left:0;font-size:12px;color:var(--ink3);white-space:nowrap}
.race th.t{vertical-align:bottom}
.race .key .t{color:var(--ink)}
.race .t a:hover{text-decoration:underline}
.race .key>td{padding-top:3px;padding-bottom:3px}
.q .step{color:var(--ink3);font-size:12px}
.q .step.end{color:var(--ink2);font-size:13px}
.key .step code{white-space:normal;overflow-wrap:anywhere;display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:2}
.key .step p:last-child{flex-wrap:wrap;row-gap:0}
.step.note p>:first-child:not(.at){white-space:normal}
.step .ans{flex-shrink:2;max-width:75%}
.q .step .ans{flex-shrink:0;max-width:40%}
.q .step .at{max-width:40%}
.key .ans{color:var(--ink2)}
.step .at{margin-left:auto;flex:none;max-width:100%;font:11px/18px ${MONO}}
.step.unsent code{text-decoration:line-through}
.step.x{background:var(--badtint);margin:-2px -4px;padding:2px 4px;border-radius:2px}
.step.x .ans,.step.x .at{color:var(--badtext);font-weight:600}
.step .wait{color:var(--leadtext);border-left:2px dotted var(--lead);padding-left:8px}
.race .fault{border:1px dashed var(--ink2);border-radius:2px;padding:3px 8px;background:var(--panel);font-size:12.5px}
.race .fault b{font-weight:600}
.race th.mid{text-align:center;padding-left:0}
.race th.mid b{display:block}
.race td.mid{padding-left:20px;padding-right:12px;background:linear-gradient(var(--tone),var(--tone)) 20px 0/calc(100% - 32px) 100% no-repeat;--tone:var(--panel);text-align:center}
.race td.mid.locked{--tone:var(--leadtint);color:var(--leadtext);font-size:12px}
.race td.mid.x{--tone:var(--badtint);color:var(--badtext)}
.race .mid div{position:relative}
.race .mid span{display:block}
.race .mid .new{font-weight:700;font-size:14px}
.race .mid i{position:absolute;font:15px/18px ${SANS};color:var(--ink)}
.race .mid .l{left:-16px}.race .mid .r{right:-15px}
.race .verdict{display:flex;gap:8px;border-top:1px solid var(--rule2);margin-top:6px;padding-top:7px;overflow-wrap:anywhere}
.verdict>:first-child{flex:0 0 76px;text-align:right;font-size:12px;color:var(--ink3)}
.verdict b{color:var(--badtext);font-weight:600;margin-right:6px}
.verdict small{color:var(--ink3);font-size:12px}
.code header{display:flex;gap:12px;align-items:baseline;margin:16px 0 5px;color:var(--ink2)}
.code header:first-child{margin-top:0}
.code header h2,.code p code{color:var(--ink)}
.code header code{overflow-wrap:anywhere}
.code>p{color:var(--ink2)}
.code table{table-layout:auto!important;font-size:12.5px}
.race .code tbody td,.code tbody th{border-bottom:1px solid var(--rule);padding:3px 0 3px 8px;color:var(--ink);white-space:normal;overflow-wrap:anywhere}
.src{background:var(--panel);border-radius:4px;padding:6px 0;color:var(--ink2)}
.src .ln{display:grid;grid-template-columns:42px 32px minmax(0,1fr);font:11px/18px ${MONO}}
.src .ln>:first-child{display:flex;padding-left:4px;gap:1px}
.src .ln code{font-size:11px;text-indent:-2ch;white-space:pre-wrap;overflow-wrap:anywhere}
.src .on{background:var(--fol);color:var(--ink)}
.src .ln.x{background:var(--badtint);color:var(--badtext)}
.src .gap{padding-left:46px;line-height:14px}
.src .cut{display:flex;align-items:center;gap:8px;padding:2px 0 2px 4px;font:600 12px/18px ${SANS};color:var(--ink)}
.src .cut:after{content:"";flex:1;min-width:16px;border-top:1px dashed var(--ink2)}
@media (max-width:1100px){.race,.top.explained{grid-template-columns:minmax(0,1fr);gap:14px}.explained h1{font-size:23px}.explained .lede{font-size:14.5px}.explained .lede code{font-size:13px}.race col.mid{width:96px}.explained .replay{margin-top:0}}
@media (forced-colors:active){.chip,.disc,.step.x,.src .ln.x{border:1px solid CanvasText}}`;
