import { TOKENS_CSS } from "../page/tokens.ts";
import { HUNKS_STYLE } from "../page/hunks-html.ts";

/** Makes each row of a table of incidents a card, in which a cost has its own label. */
const styleAsCards = (table: string): string => `
${table} table,${table} :is(tbody,tbody th){display:block;min-width:0}${table} thead{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
${table} tr{display:flex;flex-wrap:wrap;align-items:center;gap:2px 14px}${table} tr:has(>td):not(.remarks){padding:8px 0 4px 24px;border-top:1px solid var(--line)}${table} tbody>tr:only-of-type,${table} tbody:first-of-type>tr:first-child{border-top:0}
${table} tr:not(.remarks)>td{padding:0;border:0;min-width:0;white-space:normal}${table} td:empty{display:none}${table} tr:not(.remarks)>td:first-child{flex:1 0 100%;margin-left:-24px;font-weight:600}
${table} .cost:before{content:attr(data-label) " ";color:var(--ink3);font-size:12px}`;

export const SUITE_STYLE = `${TOKENS_CSS}${HUNKS_STYLE}
*{box-sizing:border-box}[hidden]{display:none!important}
body{margin:0;background:var(--bg);color:var(--ink);font:13px/1.4 var(--sans);overflow-wrap:anywhere}
h1,h2,h3,p{margin:0}b,h2,h3,th{font-weight:600}a{color:inherit;text-decoration:none}
code{font:12px/1.4 var(--mono);font-variant-ligatures:none}
button,input{font:inherit;color:inherit;background:none;border:0;padding:0}button,summary{cursor:pointer}
:focus-visible{outline:2px solid var(--ink);outline-offset:1px}summary:focus-visible{outline-offset:-3px}
.row{display:flex;align-items:center;gap:8px}.end{margin-left:auto}.dim{color:var(--ink3)}.count{white-space:nowrap}
.bad,.i.failed,b.failed{color:var(--bad)}.i.passed,b.passed{color:var(--ok)}.i.untested,summary>.i{color:var(--ink3)}
svg{display:block}.i{width:16px;height:16px;flex:none;fill:none;stroke:currentColor;stroke-width:1.5;stroke-linecap:round;stroke-linejoin:round}

.btn{display:inline-flex;align-items:center;justify-content:center;gap:6px;height:28px;min-width:28px;padding:0 9px;border:1px solid var(--edge);border-radius:6px;background:var(--bg);font-weight:500;font-size:12.5px;white-space:nowrap;flex:none}
.btn.sq{padding:0}.btn.flat{border-color:transparent;background:none}.btn[aria-pressed=false]{color:var(--ink3)}
.btn:hover,.btn[aria-pressed=true]{background:var(--quiet)}.btn:focus-visible{z-index:1}
.btn.main{background:var(--ink);border-color:var(--ink);color:var(--bg);height:32px;padding:0 12px}
.btn.copied{padding:0 6px}.btn.copied:before{content:"Copied"}
.set{display:flex}.set>*+*{margin-left:-1px;border-top-left-radius:0;border-bottom-left-radius:0}.set>:not(:last-child){border-top-right-radius:0;border-bottom-right-radius:0}
.field{height:28px;padding:0 8px;border:1px solid var(--edge);border-radius:6px;color:var(--ink3);flex:0 1 298px}
.field input{flex:1;min-width:0;color:var(--ink);outline:0}.field:focus-within{outline:2px solid var(--ink);outline-offset:-1px}::placeholder{color:var(--ink3)}

header{min-height:44px;padding:0 10px 0 16px;border-bottom:1px solid var(--line)}header>b{flex:none}header i{color:var(--wire);font-style:normal}
main{max-width:1248px;margin:auto;padding:26px 24px 32px}
h1{font-size:27px;line-height:1.2;letter-spacing:-.02em}h1 .i{width:28px;height:28px;margin-right:2px}
h2{font-size:14px;margin:22px 0 9px}h3{font-size:16px;letter-spacing:-.01em}.lede{font-size:15px;color:var(--ink2);margin-top:6px}
.table>.row{margin:22px 0 9px}.table h2{margin:0}.table>.remark{margin:0 0 9px}.no-match:not(:empty){padding:12px 16px;border:1px solid var(--edge);border-radius:8px}
.legend{columns:340px;column-gap:28px;margin:0 0 12px;font-size:12px;color:var(--ink3)}.legend>div{break-inside:avoid;padding:2px 0}.legend :is(dt,dd){display:inline;margin:0}.legend dt{margin-right:8px;color:var(--ink);font-weight:500}
.legend .cell{display:inline-grid;height:20px;min-width:20px;vertical-align:middle}.grid+.legend{display:flex;flex-wrap:wrap;align-items:center;gap:0 20px}.picked .row{padding:4px 0}.picked .cmd{flex:1 1 420px}.btn[aria-expanded=true]{background:var(--quiet)}

.card{border:1px solid var(--edge);border-radius:8px;margin-bottom:10px;overflow:hidden}
.cmd{flex:1;min-width:0;padding:2px 2px 2px 10px;border-radius:6px;background:var(--panel);color:var(--ink2)}.cmd code{flex:1;min-width:0;padding:4px 0}.option{display:inline-block}
.cause{color:var(--ink2)}
.group{display:grid;grid-template-columns:minmax(0,1fr) 480px}
.group>div{padding:14px 16px;display:grid;gap:9px;grid-template-columns:minmax(0,1fr);align-content:start}
.group>.faults{background:var(--panel);border-left:1px solid var(--line);gap:6px}.faults .cmd{background:var(--bg);margin-top:2px}
.plan{display:grid;grid-template-columns:72px minmax(0,1fr) auto;gap:8px}.time{color:var(--ink3);font-variant-numeric:tabular-nums;white-space:nowrap}
.plan rect{fill:var(--fault)}.plan circle{fill:var(--bad)}.axis{stroke:var(--edge)}.cross{stroke:var(--bg);stroke-width:1.5;stroke-linecap:round}
.note{padding:10px 16px}.note .cause{flex:1}.note .cmd{flex:0 1 448px}

.spoken{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
.cell{position:relative;display:grid;place-items:center;place-content:center;flex:none;height:26px;min-width:26px;border-radius:5px;font-weight:600;font-size:12px;white-space:nowrap}
.cell.passed,.cell.warned{background:var(--ok-t);color:var(--ok)}.cell.warned{color:var(--ink);border:1.5px solid var(--ink3)}
.cell.failed{background:var(--bad);color:var(--bg)}.cell.inconclusive{border:1.5px dashed var(--ink3)}.cell.not-run{background:var(--panel);color:var(--ink3)}
.cell small{font-size:11px;font-weight:400;line-height:1.1}.cell[aria-expanded=true]{outline:2px solid var(--ink);outline-offset:1px}
.grid{position:relative;padding:8px 0}.grid table{width:100%;margin:0}.grid :is(table,thead,tbody,td,th){display:block;padding:0;border:0}.grid th{font-size:11px;font-weight:500;color:var(--ink3)}
.grid tr{display:grid;grid-template-columns:150px minmax(0,1fr) 250px;gap:12px;align-items:center;padding:3px 16px}.grid .picked{display:block}
.grid tr>:nth-child(3){text-align:right;color:var(--ink3)}.grid td>span{white-space:nowrap}
.cells{display:flex;flex-wrap:wrap;gap:4px;text-align:center}.cells .cell{height:auto;min-height:36px;min-width:36px;max-width:100%;padding:0 4px;white-space:normal}
.cells .rest{display:flex;align-items:center;gap:4px;padding:0 10px}
[data-verdict=failed] .cells .cell:not(.failed),[data-verdict=inconclusive] .cells .cell:not(.inconclusive),[data-verdict=passed] .cells .cell:not(.passed,.warned){background:none;border:0;color:var(--ink3);font-weight:400}
[data-verdict=failed] .cells .i,[data-verdict=inconclusive] .cells .i{color:inherit}

.facts{margin-top:18px}.facts .cause{margin:0 16px 8px 40px}.facts .remarks td{border:0;padding-top:0}.fold+.fold{border-top:1px solid var(--line)}
summary{padding:9px 16px}summary::-webkit-details-marker{display:none}summary>b{min-width:110px;flex:none}summary>strong{flex:none;max-width:60%}[open]>summary>.i{rotate:90deg}
table{width:calc(100% - 56px);margin:0 16px 10px 40px;border-collapse:collapse;table-layout:fixed}
th{text-align:left;padding:10px 0 4px}td{padding:4px 0;border-top:1px solid var(--line)}td+td{text-align:right;padding-left:16px}

h2>.dim{font-weight:400;margin-left:6px}.incidents{overflow-x:auto}.incidents table{table-layout:auto;margin:0 16px 4px;width:calc(100% - 32px);min-width:860px}
.incidents th{font-size:11px;font-weight:500;color:var(--ink3)}.incidents :is(th+th,td+td){text-align:left;padding-left:12px;white-space:nowrap;font-variant-numeric:tabular-nums}
.incidents thead th:first-letter{text-transform:uppercase}.incidents tbody th{font-size:12px;font-weight:600;color:var(--ink)}
.incidents td{padding-block:3px}.incidents td:first-child{min-width:170px}.incidents .outage{width:120px}.incidents :is(thead th+th,td:nth-child(2),.cost){white-space:normal;overflow-wrap:normal}.incidents .cost{display:block}.incidents .work{display:block;min-width:90px;font-size:12px;overflow-wrap:anywhere}.incidents .remarks td{border:0;padding:0 0 6px 24px}.incidents small{display:block;font-size:12px;color:var(--ink3)}
.incidents .picked td{flex:1;min-width:0}
.tag{padding:1px 6px;border-radius:9px;background:var(--quiet);color:var(--ink2);font-size:11px;white-space:nowrap}.unit{white-space:nowrap}
.change>.growth{flex:0 1 300px;align-self:start;grid-template-columns:auto 1fr;gap:6px 10px;color:var(--ink2)}.growth b{grid-column:1/3}
.growth i{min-width:2px;border-radius:3px;background:var(--wire)}.growth .now{background:var(--bad)}.change ul.others{font-size:13px}
.outage{width:160px;height:24px;border-bottom:1px solid var(--edge);fill:currentColor}.served{color:color-mix(in srgb,var(--ok) 65%,var(--bg));fill:currentColor}.lost{color:var(--bad);fill:currentColor}.span{color:var(--fault);fill:currentColor;opacity:.28}.cap{fill:var(--fault)}
.swatches i{display:inline-block;width:8px;height:8px;margin:0 4px 0 10px;background:currentColor}.swatches i:first-child{margin-left:0}
.remarks a{color:var(--ink);text-decoration:underline;text-underline-offset:3px}
.remark{color:var(--ink2);margin-top:6px}pre.cmd{margin:6px 0;padding:8px 10px;white-space:pre-wrap}
.change{display:flex;flex-wrap:wrap;align-items:center;gap:12px 32px;padding:14px 16px}.change>div{flex:1 1 480px;min-width:0;display:grid;grid-template-columns:minmax(0,1fr);gap:9px}
.change ul{margin:0;padding-left:24px;list-style:none;font-size:14px;color:var(--ink2)}.change.failed li b{color:var(--bad)}.change .outage{width:300px;max-width:100%;height:72px}

.figure{text-align:left;text-decoration:underline dotted var(--wire);text-underline-offset:3px}.figure:is(:hover,[aria-expanded=true]){text-decoration:underline solid}
.legend sup,.figure[data-timing]:after{content:attr(data-timing);display:inline-block;margin-left:2px;font-size:10px;line-height:1;vertical-align:super;color:var(--lead-x)}
.incidents .detail{background:var(--panel)}.incidents .detail:not(.remarks) td:first-child{padding-left:24px;font-weight:600}.detail .cmd{background:var(--bg);margin-right:6px}

.system{display:flex;flex-wrap:wrap;gap:14px 32px;padding:14px 16px}.system>div{flex:1 1 320px;min-width:0}.system>div:has(.map){flex:0 1 280px;margin:0 auto}
.system h3{font-size:13px;letter-spacing:0;margin-bottom:5px}.system h3 .dim{font-weight:400;margin-left:4px}.system ul+h3{margin-top:12px}
.system ul,.goals{margin:0;padding:0;list-style:none}.system li{padding:2px 0;color:var(--ink2)}.system li b{color:var(--ink)}.system a{text-decoration:underline}
.system summary{padding:0}.more>summary{margin-top:3px;color:var(--ink3)}.storms{margin-top:8px;color:var(--ink2)}
.hits{display:grid;grid-template-columns:fit-content(40%) minmax(0,1fr);gap:3px 12px}.hits li{display:contents}.hits li>b{padding-top:2px}.hits li>span{line-height:22px}.harm{line-height:1.4}
.harm{display:inline-block;margin:1px 0;padding:1px 7px;border-radius:10px;background:var(--fault-t);font-size:12px;white-space:nowrap}.harm.none{padding:0 6px;background:none;border:1px dashed var(--wire)}
.gaps li{display:flex;gap:6px}.gaps .i{margin-top:1px;color:var(--ink3)}.gaps summary{list-style:none}.gaps details:not([open]) summary:after{content:"…" / "";margin-left:6px;padding:0 5px;border-radius:4px;background:var(--quiet)}.gaps p{margin:2px 0 4px;color:var(--ink3)}
.map{width:100%;font-size:13px;font-weight:600;text-anchor:middle;overflow:visible}.map text{fill:var(--ink)}.map tspan{fill:var(--ink3);font-weight:400}.map .spoke{font-size:10.5px;font-weight:400;text-anchor:start}.map .left{text-anchor:end}
.wire{fill:none;stroke:var(--wire);stroke-dasharray:3 3}.wire.hit{stroke:var(--fault-l);stroke-width:1.5;stroke-dasharray:none}.disc{fill:var(--quiet);opacity:.6}
.node{fill:var(--bg);stroke:var(--wire);stroke-width:1.2}.node.hit{fill:var(--fault);stroke:var(--fault-l)}
.map-keys{font-size:12px;text-align:center}.map-keys i{display:inline-block;width:9px;height:9px;margin:0 5px 0 14px;border:1px solid var(--wire);border-radius:50%}.map-keys .hit{margin-left:0;background:var(--fault);border-color:var(--fault-l)}
.progress{display:flex;flex-wrap:wrap;gap:12px 40px;margin-top:18px;padding:14px 16px}.progress>*{flex:1 1 380px;min-width:0}.progress h2{margin:0 0 6px;font-size:16px}.progress .cause{margin-top:3px}.progress figcaption{margin:0;font-size:12px;text-align:center}
.goals{display:grid;grid-template-columns:auto minmax(40px,200px) auto;justify-content:start;align-items:center;gap:3px 12px;margin-top:10px}.goals li{display:contents}.goals i{display:block;height:6px;border-radius:3px;background:var(--quiet)}.goals i i{background:var(--lead)}
.curve{stroke:var(--lead);stroke-width:2}.limit{stroke:var(--wire);stroke-dasharray:4 4}.plot .last{text-anchor:end}.growing text{stroke:none!important}

.compare .card{overflow:clip}.compare>.card>.remark{margin:0 16px 8px}.compare .fold{border-top:1px solid var(--line)}.compare .fold:first-child{border:0}.scroll{overflow-x:auto}.good{color:var(--ok)}
.about{margin:12px 16px 0;font-size:14px;color:var(--ink2)}.plots{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,460px),1fr));gap:14px 28px;padding:14px 16px 8px}figure{margin:0;min-width:0;container-type:inline-size}figcaption{font-size:14px;margin-bottom:4px}
.plot{width:100%;overflow:visible;font-size:11.5px;text-anchor:middle;fill:none}.plot text{fill:currentColor;stroke:var(--bg);stroke-width:3px;paint-order:stroke;pointer-events:none}
.spread{width:calc(100% - 56px);margin-left:52px}.spread svg{overflow:visible}.plot .small{display:none}@container(max-width:459px){.plot .broad{display:none}.plot .small{display:inline}}
.plot [data-run]:focus{outline:0}.plot .tick{text-anchor:end}.plot :is(.tick,.worst){color:var(--ink3)}.plot .value{font-size:13px;font-weight:600}.plot .beside{text-anchor:start}.plot .name{font:13px var(--mono)}
.rule{stroke:var(--line)}.trend,.whisker{stroke:var(--lead);opacity:.5}.range{fill:var(--lead-t)}.median{stroke:var(--ink);stroke-width:2.5}
.point{fill:var(--lead);fill-opacity:.6;stroke:transparent;stroke-width:4}.point.bad{fill:none;stroke:var(--bad);stroke-width:1.5;pointer-events:all}[data-run]{cursor:pointer}.plot [data-run]:is(:hover,.on,:focus){stroke:var(--ink);stroke-width:3}.plot .median[data-run]:is(.on,:focus){stroke-width:6}
.keys{flex-wrap:wrap;gap:4px 16px;margin:0 16px 10px;font-size:12px}.keys .row{gap:5px}.keys .plot{width:14px}
.heat{width:100%;margin:0;table-layout:auto;border-collapse:separate;border-spacing:2px}.heat :is(th,td){padding:3px 2px;border:0;text-align:center;white-space:nowrap}.heat .name{font:13px var(--mono);vertical-align:bottom}
.heat td{height:46px;border-radius:4px;background:color-mix(in srgb,var(--lead) var(--heat,0%),var(--panel))}.heat button{width:100%;height:100%}.heat b{font-size:14px}.heat small{display:block;font-size:11px;white-space:normal;overflow-wrap:normal}.heat th[scope=col]{min-width:84px}.heat th[rowspan]{width:1%}.heat tr>:is([scope=row],[rowspan]):first-child{position:sticky;left:0;background:var(--bg);box-shadow:-2px 0 var(--bg),2px 0 var(--bg)}.heat .verdict{background:var(--bg);border-radius:3px;font-weight:600}.heat td:has(.on){outline:2px solid var(--ink)}
table.figures{table-layout:auto}.figures :is(th,td){text-align:left;padding:4px 16px 4px 0;white-space:nowrap;font-variant-numeric:tabular-nums}.figures thead td{border:0}.figures button{text-decoration:underline dotted}
html:has(.run:not([hidden])){scroll-padding-bottom:150px}.run{position:sticky;bottom:0;padding:8px 16px;border-top:1px solid var(--edge);background:var(--bg)}

@media(min-width:1101px){.incidents:not(.dense,.cards){overflow:clip}.incidents thead{position:sticky;top:0;background:var(--bg)}.incidents :is(a,button){scroll-margin-top:48px}.aligned .cells{display:grid;grid-template-columns:repeat(20,minmax(0,1fr))}.aligned .cells .cell{min-height:26px;min-width:0;padding:0}.aligned small{display:none}}
@media(max-width:1100px){.grid thead{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}.wrap{flex-wrap:wrap}.group{grid-template-columns:minmax(0,1fr)}.group>.faults{border:0}}
.dense :is(th+th,td+td){padding-left:8px}.dense .outage{width:72px}.dense td:first-child{min-width:150px}
${styleAsCards(".incidents.cards")}
@media(max-width:1240px){${styleAsCards(".incidents.dense")}}
@media(max-width:1100px){${styleAsCards(".card.incidents")}}
@media(max-width:760px){
main{padding:16px}h1{font-size:21px}h3{font-size:15px}.lede{font-size:14px}.plan svg{display:none}
main .btn,main .btn.main,.field{height:40px;min-width:40px}.set,.main,.field,.wrap>.cmd,.note .cause{flex:1 0 100%}.btn.main{width:100%}
.set>.btn{flex:auto;padding:0 4px;gap:4px}.set:has(>:nth-child(5))>.btn{flex-direction:column;gap:0;padding:0 2px;font-size:11.5px;line-height:1.2}
.grid tr{grid-template-columns:fit-content(60%) minmax(0,1fr);padding:8px 12px;gap:6px 12px}.grid td:nth-child(2){grid-area:2/1/3/3}.cells .cell{min-height:42px;min-width:42px}
.aligned .cells{display:grid;grid-template-columns:repeat(auto-fill,minmax(42px,1fr))}
summary>b{min-width:76px}table{width:calc(100% - 32px);margin-left:16px}}
@media(max-width:560px){.figures,.figures tbody{display:block}.figures thead{display:none}.figures tr{display:flex;flex-wrap:wrap;gap:0 10px;padding:6px 0;border-top:1px solid var(--line)}.figures td{padding:0;border:0;white-space:normal}
.figures td:is(:first-child,.value){font-weight:600}.figures tr:before{content:"";order:1;width:100%}.figures td:is([data-label],:last-child){order:2}.figures td[data-label]:before{content:attr(data-label) " ";color:var(--ink3)}}
@container(max-width:459px){.heat th[scope=col]{min-width:58px}.heat :is(th,b){font-size:12px}.heat small,.heat .name{font-size:10px}.heat th[rowspan]{white-space:normal;min-width:52px}}
.plots .scroll{background:linear-gradient(to left,var(--bg) 16px,transparent) right/32px 100% local no-repeat,linear-gradient(to left,var(--wire),transparent) right/12px 100% scroll no-repeat}
@media print{button.sq,.set,.field{display:none}.card{break-inside:avoid}*{print-color-adjust:exact}}
@media(forced-colors:active){.cell{border:1px solid}}`;
