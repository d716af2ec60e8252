// The style of the timeline's panes, whose components are in `viewer/panes`. The panes scroll, and the page only where they would get too small.
import { PHONE, SHORT } from "./screens.ts";

const FRAME = `
#timeline,[data-view=timeline] #summary{display:none}[data-view=timeline] #timeline,#timeline:target{display:block}
.panes{display:grid;height:calc(100dvh - 44px);grid-template-columns:minmax(0,1fr) min(70%,var(--side,400px));font-variant-numeric:tabular-nums}
.left,.right{display:flex;flex-direction:column;min-height:0;min-width:0}.right{position:relative;border-left:1px solid var(--edge)}
.divider{position:relative;z-index:2;flex:none;height:7px;margin:-3px 0 -4px;cursor:row-resize;touch-action:none;background:linear-gradient(var(--wire) 0 0) center/32px 3px no-repeat}.divider:hover{background-size:100% 3px}
.divider[aria-orientation=vertical]{position:absolute;inset:0 auto 0 -4px;width:7px;height:auto;margin:0;cursor:col-resize;background-size:3px 32px}
.bar{display:flex;align-items:center;gap:8px;min-height:42px;flex:none;padding:0 12px 0 16px;background:var(--panel);border-bottom:1px solid var(--line);white-space:nowrap}
.bar h2{display:flex;min-width:0;font-size:13px}.left .bar{flex-wrap:wrap;row-gap:4px;padding-block:6px}
.panes .end,dialog .end{margin-left:auto}.by-fault{color:var(--fault-x)}.time{color:var(--ink3);white-space:nowrap}
.set{display:flex}.set>*+*{margin-left:-1px;border-top-left-radius:0;border-bottom-left-radius:0}.set>:not(:last-child){border-top-right-radius:0;border-bottom-right-radius:0}
.options{display:flex;align-items:center;gap:8px;margin-left:auto}.tabs{display:none}
.check{display:flex;align-items:center;gap:5px;font-size:12.5px;margin-left:4px}.check input{accent-color:var(--ink2);margin:0}
.field{display:flex;align-items:center;gap:8px;flex:1;min-width:150px;height:28px;padding:0 8px;border:1px solid var(--edge);border-radius:6px;background:var(--bg);color:var(--ink3)}
.field input{flex:1;width:0;color:var(--ink);outline:0;text-overflow:ellipsis}.field:focus-within{border-color:var(--ink);box-shadow:0 0 0 1px var(--ink)}::placeholder{color:var(--ink3)}
.empty{padding:14px 16px;color:var(--ink2);overflow-wrap:anywhere}.omitted{padding:3px 16px;border-top:1px solid var(--line);color:var(--ink2);font-size:12px}
.panes svg text{font-size:11px;fill:var(--ink3);user-select:none}
g.failure circle{fill:var(--bad);stroke:var(--bg);stroke-width:1.5}g.failure path{stroke:var(--bg);stroke-width:1.5}`;

const LANES = `
#overview{position:relative;flex:none;height:59px;border-bottom:1px solid var(--line);touch-action:none;cursor:crosshair;overflow:hidden}
#overview .name{fill:var(--ink);font-size:12px;font-weight:600}#overview .faults{fill:var(--fault)}#overview .lull{stroke:var(--wire);stroke-dasharray:2 4}#overview .traffic{fill:var(--edge)}
#overview rect.leader{fill:var(--lead-t)}#overview text.leader{fill:var(--lead-x);font-weight:600}
#overview .failures{position:absolute;top:0;pointer-events:none}
#overview .cursor{position:absolute;top:17px;height:7px;border-left:1px solid var(--ink);box-shadow:-.5px 31px 0 .5px var(--ink);pointer-events:none}
.brush{position:absolute;top:17px;height:39px}.brush.range{border:1.5px solid var(--ink);border-radius:4px;cursor:grab}
.brush:not(.range){width:10px;cursor:ew-resize}.brush:not(.range):after{content:"";position:absolute;top:12px;left:2px;width:6px;height:15px;box-sizing:border-box;border:1.5px solid var(--ink);border-radius:3px;background:var(--bg)}
.brush.from:after{left:4.5px}.brush.to:after{left:-.5px}
.stage{flex:1;min-height:0;overflow:hidden auto;scrollbar-width:thin}.stage>div{position:relative}.stage:focus-visible{outline-offset:-1px;outline-width:1px}
.stage canvas{position:sticky;top:0;display:block;cursor:crosshair;touch-action:pan-y}
.folder{position:absolute;left:0;height:26px;border-radius:4px}
.run-title{display:flex;align-items:center;gap:8px;height:26px;flex:none;padding:0 16px;background:var(--panel);border-block:1px solid var(--line)}
#legend{display:flex;flex-wrap:wrap;align-items:center;gap:0 16px;height:26px;line-height:25px;flex:none;padding:0 16px;border-top:1px solid var(--line);font-size:11px;color:var(--ink3);white-space:nowrap;overflow:hidden}
#legend>span:not(.says){display:flex;align-items:center;gap:5px}#legend .hint{margin-left:auto}#legend .says{color:var(--ink);font-size:12px;white-space:pre}
#legend .cross{color:var(--fault-x);font-size:15px}.swatch{width:16px;height:10px;border-radius:2px}
.of-fault{background:var(--fault)}.of-lead{background:var(--lead)}.of-message{width:5px;height:5px;border-radius:3px;background:var(--wire)}
.of-guard,.tile.guard{background:repeating-linear-gradient(135deg,var(--guard) 0 1px,var(--guard-t) 1px 5px);box-shadow:inset 0 0 0 1px var(--guard)}`;

const LISTS = `
.lower{display:flex;flex-direction:column;flex:none;height:var(--list,235px);max-height:70%;border-top:1px solid var(--edge)}#requests{height:var(--list,331px)}#variables{height:var(--list,283px)}.left:has(.run-title) .lower{height:var(--list,163px)}
.items{flex:1;min-height:0;min-width:0;overflow:hidden auto;scrollbar-width:thin;overflow-anchor:none}.items>div{position:relative}
.item{position:absolute;inset-inline:0;display:grid;gap:0 8px;align-items:center;padding:0 16px;font-size:12.5px;border-bottom:1px solid var(--panel);cursor:pointer;contain:strict}
.item:hover{background:var(--panel)}.item[aria-selected=true]{background:var(--quiet);box-shadow:inset 3px 0 var(--ink);font-weight:600}
.item[aria-selected=true] :is(.time,.dim){color:var(--ink2)}.item .mono{font-size:11.5px;font-weight:400}.item .end{white-space:nowrap;font-weight:400}.item .pair{margin-right:6px}
.item.violation{background:var(--bad-t);color:var(--bad);font-weight:600}.item.violation :is(.time,.dim){color:var(--bad)}
.event{grid-template-columns:var(--time) var(--who) 16px 200px minmax(0,1fr) auto}.event .spread{grid-column:span 2}.event>.i{color:var(--ink3)}.event>.i:is(.fault,.dropped){color:var(--fault-x)}.event>.i.failed{color:var(--bad)}
#variables .values{flex:1;min-height:0;overflow:auto;scrollbar-width:thin}#variables table{position:relative;width:auto;min-width:100%;font-size:12px}
#variables :is(th,td){padding:2px 8px;white-space:nowrap;text-align:left;vertical-align:middle;border-top:0;border-bottom:1px solid var(--panel)}#variables th:first-child{padding-left:16px}#variables th{position:sticky;background:var(--bg)}#variables thead th{top:0;z-index:1}#variables th:first-child{left:0}#variables thead th:first-child{z-index:2}
#variables tbody tr:hover>*{background:var(--panel)}#variables button:hover .mono,#variables .mono:hover .one-line{text-decoration:underline}#variables .one-line{display:inline;overflow:visible}#variables .since{margin-left:8px;font-size:11px}
#variables button{color:var(--ink);font-weight:400}#variables [aria-pressed=true]{font-weight:700}:is(#variables,#change) .odd .mono{padding:0 3px;border-radius:3px;background:var(--fault);color:var(--on-fault);font-weight:700}#change .pairs:not(:empty){margin-top:6px}#observe-entry{user-select:all;color:var(--ink)}
.split{flex:1;min-height:0;display:grid;grid-template-columns:minmax(0,2fr) minmax(0,3fr);grid-template-rows:minmax(0,1fr)}
.item.request{grid-template-columns:17px 54px minmax(0,1fr) fit-content(64px) 48px;padding:0 10px}
.fall{display:flex;min-width:0;border-left:1px solid var(--edge)}.item.span{grid-template-columns:17px minmax(0,1fr) 14% 17% 82px;padding:0 10px}
.span .what{display:flex;align-items:baseline;gap:8px;min-width:0}.span .what>.dim{flex:none;max-width:80px}
.mark{border-radius:3px;background:var(--ink);color:var(--bg);font-size:11px;font-weight:600;line-height:17px;text-align:center;white-space:nowrap}.mark.number{border-radius:50%}.violation .mark{background:var(--bad)}
.span .track{position:relative;height:24px;overflow:hidden}.track i{position:absolute;top:7px;height:10px;min-width:2px;border-radius:2px;background:var(--wire);forced-color-adjust:none}
.track i.failed,.violation .track .took{background:var(--bad)}.track .queued{top:11px;height:2px}.track .locked{top:4px;height:16px;background:var(--lead-t);box-shadow:inset 0 0 0 1px var(--lead)}
.track .dot{top:9px;min-width:6px;height:6px;margin-left:-3px;rotate:45deg;border-radius:0}
.span .track:after{content:"";position:absolute;inset-block:0;left:var(--cursor);border-left:1px solid var(--ink)}`;

const CLUSTER = `
#cluster{display:flex;flex-direction:column;flex:none;height:var(--map,298px);max-height:70%}#map,#tiles{flex:1;height:0}#cluster .end{display:flex;align-items:center;gap:3px;font-weight:500}
#goto{padding:2px 3px;margin:0 -3px;border-radius:4px;text-align:center;text-decoration:underline dotted var(--wire);text-underline-offset:3px}#goto:hover,#goto:focus{background:var(--bg);color:var(--ink)}
#map{width:100%}#map path{fill:none}#map pattern rect{fill:var(--guard-t)}#map pattern path{stroke:var(--guard);stroke-width:2.5}
#map .link{stroke:var(--edge)}#map .dashed{stroke:var(--fault-l);stroke-width:1.4;stroke-dasharray:3 3}#map .degraded{stroke:var(--fault);stroke-width:1.6}#map .key text{fill:var(--fault-x);font-size:12px}#map .sign{fill:var(--bg);stroke:var(--fault-x);stroke-width:1.6}
#map .arrow{color:var(--wire);stroke:currentColor;stroke-width:1.25}#map .selected{color:var(--ink);stroke-width:2}#map .arrow .head{fill:currentColor;stroke:none}
.in-flight{fill:var(--ink2);stroke:var(--bg)}
.node{cursor:pointer;text-anchor:middle;color:var(--ink);outline:0}#map .node text{fill:currentColor}.node .box{fill:var(--panel);stroke:var(--edge)}
.node:hover .box,.node:focus-visible .box{stroke:var(--ink);stroke-width:2}.node.client{color:var(--ink2)}.node.client .box{fill:var(--bg)}
.node.lead,.node.failed{color:var(--bg)}.node.lead .box{fill:var(--lead)}.node.failed .box{fill:var(--bad)}.node:is(.lead,.failed):not(:hover,:focus-visible) .box{stroke:none}
.node.guard{color:var(--guard-x)}.node.guard .box{stroke:var(--guard)}.node .plate{fill:var(--guard-t)}
.node.down{color:var(--ink3)}.node.down .box{fill:var(--bg);stroke:var(--wire);stroke-dasharray:4 3}
.badge rect{fill:var(--fault);stroke:var(--bg)}#map .node .badge text{fill:var(--on-fault);font-size:10px;font-weight:600}#map g.failure path{stroke:var(--bg)}
#matrix{display:grid;align-content:start;gap:2px;flex:none;width:116px;font-size:11px;color:var(--ink2)}#matrix svg{overflow:visible}#matrix rect{fill:var(--quiet)}#matrix span{padding-left:12px}#matrix i{display:inline-block}
#matrix .blocked{fill:var(--fault-x);background:var(--fault-x)}#matrix .degraded{fill:var(--fault);background:var(--fault);opacity:.6}#tiles:has(#matrix) .tile{min-width:28px;height:17px;padding:0 1px}
#tiles{display:flex;gap:8px;overflow:auto;padding:6px 12px;scrollbar-width:thin}#tiles>:first-child{flex:1}.side{display:flex;flex-wrap:wrap;gap:3px}.side p{display:flex;flex-wrap:wrap;gap:0 6px;width:100%;font-size:11.5px}
.side+.side{margin-top:4px;padding-top:2px;border-top:1.5px dashed var(--fault-l)}
.tile{position:relative;min-width:34px;height:24px;padding:0 3px;border-radius:4px;background:var(--quiet);font-size:11px;text-align:center}
.tile.lead{background:var(--lead);color:var(--bg);font-weight:600}.tile.failed{background:var(--bad);color:var(--bg);font-weight:600}.tile.guard{color:var(--guard-x);font-weight:600}
.tile.down{background:none;border:1px dashed var(--wire);color:var(--ink3);text-decoration:line-through}.tile.skewed{box-shadow:inset 0 -3px var(--fault-l)}.tile[aria-current=true]{outline:2px solid var(--ink)}
.tile.unreachable:after{content:"×";position:absolute;top:-5px;right:0;color:var(--fault-x);font-weight:700}`;

const INSPECTOR = `
#details{flex:1;min-height:0;overflow:hidden auto;border-top:1px solid var(--edge);scrollbar-width:thin}
#details .bar{position:sticky;top:0;z-index:1;flex-wrap:wrap;row-gap:0;padding-block:4px}#details .bar>*{max-width:100%}
#details section{padding:8px 16px;border-bottom:1px solid var(--line);overflow-wrap:anywhere}#details section:last-child{border:0}
#details h3{display:flex;align-items:center;gap:8px;font-size:12px;margin-bottom:4px}#details h3 button{display:flex;align-items:center;gap:4px;flex:none}
#details .failure{background:var(--bad-t);color:var(--bad)}#details .failure h3{align-items:flex-start;font-size:12.5px;margin:0}#details .failure p{margin:2px 0 0 24px;color:var(--ink)}
#details pre{font-size:11.5px}#details table{table-layout:fixed;font-size:12px;margin-top:8px}#details td{padding:3px 8px 3px 0}
.tree{line-height:19px}.tree details>div{margin-left:4px;padding-left:6px;border-left:1px solid var(--line)}.tree summary{color:var(--ink3)}
.leaf,.block{display:block;width:100%;padding:0 6px 0 13px;border-radius:4px}button.leaf:hover,button.cause:hover{background:var(--panel)}
.leaf[aria-pressed=true]{background:var(--quiet);font-weight:700}.leaf[aria-pressed=true] .dim{color:var(--ink2)}.block pre{line-height:17px}
.same{font:12px/19px var(--sans);padding-left:13px;color:var(--ink2)}button.link{text-decoration:underline;text-underline-offset:3px;text-decoration-color:var(--wire)}
.cause{display:grid;grid-template-columns:9px minmax(56px,max-content) 106px minmax(0,1fr);gap:8px;align-items:center;width:100%;height:21px;font-size:12.5px;background:linear-gradient(var(--edge) 0 0) 4px/1px 100% no-repeat}
.cause.told{grid-template-columns:9px minmax(56px,max-content) minmax(0,1fr);height:auto;padding:2px 0}
.cause:first-child{background-size:1px 50%;background-position:4px 100%}.cause:last-child{background-size:1px 50%;background-position:4px 0}
.cause:before{content:"";height:9px;box-sizing:border-box;border-radius:50%;border:1.5px solid var(--wire);background:var(--bg)}
.cause[aria-current=true],.cause.bad{font-weight:600}.cause[aria-current=true]:before,.cause.bad:before{background:currentColor;border:0}.cause.bad .time{color:inherit}
.story-step{display:grid;grid-template-columns:18px minmax(56px,max-content) minmax(0,1fr);gap:8px;align-items:start;width:100%;padding:5px 0;border-top:1px solid var(--line);font-size:12.5px}p+.story-step{margin-top:8px}
.story-step:hover{background:var(--panel)}.story-step[aria-current=true]{font-weight:600}.story-step.bad .mark{background:var(--bad)}
.source-line{display:grid;grid-template-columns:28px minmax(0,1fr);margin:0 -16px;padding:0 16px;font-size:11.5px;line-height:18px;color:var(--ink3)}.source-line .one-line{white-space:pre}
.source-line[aria-current=true]{background:var(--quiet);box-shadow:inset 3px 0 var(--ink);color:var(--ink)}.source-line[aria-current=true] .one-line{white-space:pre-wrap;padding-left:2ch;text-indent:-2ch}
.pairs{display:grid;grid-template-columns:fit-content(46%) minmax(0,1fr);gap:2px 16px;margin:0;font-size:12.5px}.pairs dt{color:var(--ink3)}.pairs dd{margin:0}#details :is(dt,dd){display:flex;min-width:0}`;

const DIALOGS = `
dialog{width:560px;max-width:calc(100vw - 24px);padding:0;border:1px solid var(--edge);border-radius:10px;background:var(--bg);color:var(--ink);white-space:normal}dialog#help{width:940px}
dialog::backdrop{background:#0006}dialog .bar{justify-content:space-between;padding-right:8px}dialog>.content{padding:2px 16px 18px;max-height:calc(100dvh - 110px);overflow:auto}
dialog h3{font-size:12.5px;margin:16px 0 6px}dialog h3 .dim{margin-left:6px}dialog .pairs{row-gap:5px}dialog .pairs dt{color:var(--ink);white-space:pre-wrap}dialog .pairs dd{color:var(--ink2)}
.columns{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(340px,100%),1fr));gap:0 32px}
.file{display:flex;align-items:center;gap:8px;width:100%;min-height:32px;padding:4px 8px;border-top:1px solid var(--line)}.file:hover{background:var(--panel)}
kbd{display:inline-block;min-width:20px;margin-right:4px;padding:0 5px;border:1px solid var(--edge);border-radius:4px;font:11px/17px var(--sans);text-align:center}
#notice:not(:empty){position:fixed;left:50%;bottom:20px;translate:-50%;width:max-content;max-width:min(720px,92vw);padding:8px 14px;border-radius:8px;background:var(--ink);color:var(--bg);white-space:pre-wrap;overflow-wrap:anywhere}`;

const SMALL_SCREENS = `
@media (max-height:800px){.lower{height:var(--list,163px)}#requests,#variables{height:var(--list,235px)}#cluster{height:var(--map,242px)}}
@media (max-width:1380px){.roomy{display:none}#events .bar{column-gap:6px}#events .check{margin-left:3px;gap:3px}#events .field{min-width:110px}}
@media (max-width:1100px){.panes{grid-template-columns:minmax(0,1fr) min(70%,var(--side,330px))}.event{grid-template-columns:var(--time) var(--who) 16px minmax(0,1fr) minmax(0,1fr) auto}}
@media ${PHONE},${SHORT}{.panes{display:flex;flex-direction:column;height:auto;min-height:calc(100dvh - 83px)}.left,.right{display:contents}.panes .stage{min-height:200px;contain:size}
#tools{justify-content:space-between;gap:4px;padding:6px 8px}#tools .btn{height:40px;min-width:36px}#tools:not(.with-more) .extra{display:none}#tools:not(.with-more) .set>:nth-child(3):has(+select){border-radius:0 6px 6px 0}#tools.with-more{justify-content:start}.options{flex-wrap:wrap;gap:4px;margin:0}#legend{display:none}
.tabs{display:flex;flex:none;border-top:1px solid var(--edge)}.tabs .btn{flex:1;height:41px;border:0;border-radius:0;background:none;font-size:13px}.tabs [aria-pressed=true]{box-shadow:inset 0 -2px var(--ink)}
.panes :is(.lower,#requests,#variables,#cluster,#details){display:none;flex:none;height:min(300px,38dvh);border-top:1px solid var(--line)}
.panes[data-pane=events] :is(.lower,#requests),.panes[data-pane=cluster] #cluster{display:flex;flex-direction:column}.panes[data-pane=details] #details{display:block}
.left .lower .bar{padding-inline:10px;column-gap:6px}#events .field{min-width:calc(100% - 96px)}#events .set~.field{min-width:calc(100% - 240px)}#events .check{font-size:12px;margin:0;gap:3px}
.event{grid-template-columns:var(--time) var(--who) 16px minmax(0,1fr);align-content:center;padding:0 10px}.event .end{display:none}.event .spread{grid-column:auto}.event .content{grid-column:2/-1}
.split{grid-template-columns:minmax(0,1fr);grid-template-rows:minmax(0,1fr) minmax(0,1fr)}.fall{border-left:0;border-top:1px solid var(--edge)}.item.span{grid-template-columns:17px minmax(0,1fr) 20% 76px}.span .track{display:none}
#variables .since{display:none}#variables :is(th,td){padding:4px}#variables th:first-child{padding-left:10px}#variables tbody th .one-line{display:block;min-width:110px;max-width:38vw;white-space:normal;overflow-wrap:anywhere}#variables .field{min-width:90px}#variables .check{margin:0}
.leaf,.same{padding-block:3px}.cause{height:28px}}
@media ${SHORT}{#tools{padding-block:3px;justify-content:start;gap:8px}#tools .btn{height:34px}.panes .stage{min-height:max(160px,100dvh - 186px)}.panes :is(.lower,#requests,#cluster,#details),.left:has(.run-title) .lower{height:calc(100dvh - 86px);max-height:none}}`;

export const TIMELINE_STYLE = FRAME + LANES + LISTS + CLUSTER + INSPECTOR + DIALOGS + SMALL_SCREENS;
