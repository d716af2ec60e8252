import { embeddedClasses, systemVariables } from "./palette.ts";
import { PHONE, SHORT } from "./screens.ts";
import { TOKENS_CSS } from "./tokens.ts";

const BASE = `
*{box-sizing:border-box;font-variant-ligatures:none!important}[hidden]{display:none!important}
html{background:var(--bg);scroll-padding-top:100px}
body{margin:0;background:var(--bg);color:var(--ink);font:13px/1.4 var(--sans);-webkit-font-smoothing:antialiased}
h1,h2,h3,h4,p,pre{margin:0}b,h2,h3,h4{font-weight:600}
a{color:inherit;text-decoration:none}svg{display:block}
code,pre,.mono{font-family:var(--mono);font-size:12px}
pre{white-space:pre-wrap;overflow-wrap:anywhere}
button,input,select{font:inherit;color:inherit;background:none;border:0;padding:0;text-align:left}
button,select,summary{cursor:pointer}option{background:var(--bg)}
:focus-visible{outline:2px solid var(--ink);outline-offset:-2px}
table{border-collapse:collapse;width:100%}
th{font-weight:500;color:var(--ink3);text-align:left;font-size:12px;padding:0 12px 6px 0;border-bottom:1px solid var(--edge);white-space:nowrap}
td{padding:5px 12px 5px 0;border-bottom:1px solid var(--line)}
.dim{color:var(--ink3);font-weight:400}.bad{color:var(--bad)}.phone{display:none}
.one-line{overflow:hidden;text-overflow:ellipsis;white-space:nowrap;min-width:0;unicode-bidi:isolate}
.unseen{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
.i{width:16px;height:16px;flex:none;fill:none;stroke:currentColor;stroke-width:1.5;stroke-linecap:round;stroke-linejoin:round}
.i.failed,.i.error{color:var(--bad)}.i.passed{color:var(--ok)}
.btn{display:inline-flex;align-items:center;justify-content:center;gap:6px;height:28px;min-width:28px;padding:0 9px;border:1px solid var(--edge);border-radius:6px;background:var(--bg);font-weight:500;font-size:12.5px;white-space:nowrap;flex:none}
.btn.phone{display:none}.btn.square{padding:0}.btn:hover,.btn[aria-pressed=true],.btn[aria-expanded=true]{background:var(--quiet)}.btn[aria-pressed=false]{color:var(--ink3)}
.btn:disabled{color:var(--wire);background:var(--bg);cursor:default}
.btn.flat,#actions>.btn,.command .btn,dialog .bar .btn{border-color:transparent}.command .btn:not(:hover),dialog .bar .btn:not(:hover){background:none}
.btn.main{background:var(--ink);border-color:var(--ink);color:var(--bg);height:34px;padding:0 10px 0 14px;font-size:13px}
select.btn{appearance:none;padding-right:24px;background-image:linear-gradient(45deg,transparent 50%,currentColor 50%),linear-gradient(135deg,currentColor 50%,transparent 50%);background-position:right 13px center,right 9px center;background-size:4px 4px;background-repeat:no-repeat}
.command{display:flex;align-items:flex-start;gap:6px;background:var(--panel);border-radius:6px;padding:2px 2px 2px 10px}
.command code{flex:1;min-width:0;padding:6px 0;overflow-wrap:anywhere}.option{white-space:nowrap}`;

const HEADER = `
#top{position:sticky;top:0;z-index:3;display:flex;align-items:center;gap:8px;height:44px;padding:0 10px 0 16px;border-bottom:1px solid var(--line);background:var(--bg);white-space:nowrap}
#top .crumbs{flex:0 1 auto;max-width:36vw;max-height:32px;line-height:16px;white-space:normal;overflow-wrap:anywhere;overflow:hidden}#top i{color:var(--edge);font-style:normal;margin:0 8px}
#top .about{flex:1;min-width:0;height:34px;display:flex;flex-flow:column wrap;column-gap:8px;justify-content:center;overflow:hidden;line-height:16px;white-space:normal}
#top .about:before{content:"";width:100%;height:1px}#top .about>span{width:100%;overflow-wrap:anywhere}
#views{display:flex;align-self:stretch;margin:0 16px;flex:none}
#views a{display:flex;align-items:center;justify-content:center;padding:0 12px;color:var(--ink3);font-weight:500}
#views [aria-current=page]{color:var(--ink);box-shadow:inset 0 -2px var(--ink)}
.crumbs+.pill{margin-left:16px}
.pill{display:flex;align-items:center;flex:none;gap:5px;padding:3px 9px 3px 6px;border-radius:13px;font-weight:600}
.pill.failed,.pill.error{background:var(--bad-t);color:var(--bad)}.pill.passed{background:var(--ok-t);color:var(--ok)}
.pill.warned{background:var(--quiet)}.pill.inconclusive{outline:1.5px dashed var(--ink3);outline-offset:-1.5px}
#actions{display:flex;gap:4px;margin-left:auto}`;

const DOCUMENT = `
.doc{max-width:1296px;margin:auto;padding:26px 24px 56px;font-variant-numeric:tabular-nums}
.doc h1{display:flex;gap:10px;font-size:27px;line-height:32px;letter-spacing:-.02em;overflow-wrap:anywhere;text-wrap:pretty}
.doc h1.long{font-size:21px;line-height:28px}.doc h1 .i{width:28px;height:1lh}
.doc h1 code,.lede code,.steps code,.card h3 code{font:inherit;font-weight:600;color:var(--ink)}.doc h1 code,.bad code{color:inherit}
.lede{font-size:15px;line-height:1.5;color:var(--ink2);margin-top:6px;overflow-wrap:anywhere}
#about{margin-top:2px;color:var(--ink3)}.account .command+.aside{margin-top:12px}
.doc h2{font-size:14px}.note{color:var(--ink2);margin-top:8px;overflow-wrap:anywhere}
.sec{margin-top:30px}.sec>header{display:flex;flex-wrap:wrap;align-items:baseline;gap:2px 12px;margin-bottom:9px}.sec>header p{color:var(--ink3)}
.account{display:grid;grid-template-columns:minmax(0,1fr) 400px;gap:0 48px}.account h2{margin:22px 0 9px}
.doc .main{margin-top:12px}
ol.steps{list-style:none;margin:0;padding:0}
.steps a{display:grid;grid-template-columns:20px minmax(72px,max-content) minmax(0,1fr) 16px;gap:10px;padding:8px 0;border-top:1px solid var(--line);font-size:14px;line-height:20px;overflow-wrap:anywhere;text-wrap:pretty}
.steps a:hover{background:var(--panel)}.steps .i{margin-top:2px;color:var(--ink3)}
.steps .n{height:20px;border-radius:50%;background:var(--ink);color:var(--bg);font-size:11px;font-weight:600;text-align:center;forced-color-adjust:none}
.steps .t{color:var(--ink3);white-space:nowrap;text-align:right}.steps small{color:var(--ink3);font-size:12.5px;white-space:nowrap;margin-left:6px}
.steps .bad .n{background:var(--bad)}.steps .guess .s{color:var(--ink2);font-style:italic}
.more>summary,.aside>summary,.idle>summary{padding:8px 0;color:var(--ink2)}
.aside{border-top:1px solid var(--line)}.aside>summary{font-weight:600;color:var(--ink)}.aside[open]{padding-bottom:16px}.folds{margin-top:26px}
.aside .steps .n{visibility:hidden}.aside dl.facts{max-width:480px}
dl.facts{margin:0;display:grid;grid-template-columns:auto 1fr}
.facts dt,.facts dd{margin:0;padding:5px 0;border-top:1px solid var(--line)}.facts dt{color:var(--ink3);padding-right:16px}
.facts dd{text-align:right;overflow-wrap:anywhere}.facts small{color:var(--ink3);font-size:12px}
dl.figures{margin:22px 0 0;display:grid;grid-template-columns:fit-content(40%) minmax(0,1fr);gap:5px 28px;font-size:14px;overflow-wrap:anywhere}
.figures dt{color:var(--ink2)}.figures dd{margin:0;font-weight:600}
.card{border:1px solid var(--edge);border-radius:8px;padding:14px 16px;margin-bottom:12px;overflow-wrap:anywhere}
.card>h3{display:flex;gap:8px;font-size:15px;line-height:21px;letter-spacing:-.01em}.card>h3 .i{height:21px}.card>h3 a:hover{text-decoration:underline}
.card dl{display:grid;grid-template-columns:76px minmax(0,1fr);gap:4px 8px;margin:0}.card>h3+dl{margin-top:10px}
.card dt{color:var(--ink3)}.card dd{margin:0}.card h4{margin:16px 0 6px;font-size:13px}.card h4 small{font-size:12px;margin-left:6px}
.card summary{padding:8px 0 4px;color:var(--ink2)}
ol.why{list-style:none;margin:0;padding:0}
.why a{display:grid;grid-template-columns:minmax(62px,max-content) 150px minmax(0,1fr) 16px;gap:0 12px;padding:4px 0;border-top:1px solid var(--line)}
.why a:hover{background:var(--panel)}.why .t{color:var(--ink3);text-align:right;white-space:nowrap}.why .i{color:var(--ink3)}
.why small{display:block;color:var(--ink3);font-size:12px;font-weight:400}.why .bad{font-weight:600}
.why .gap{padding:2px 0 2px 74px;border-top:1px solid var(--line);color:var(--ink3);font-size:12px}
.rules{columns:270px;column-gap:32px}
.rules>div{break-inside:avoid;display:flex;gap:8px;padding:5px 0;border-top:1px solid var(--line);overflow-wrap:anywhere}
.rules .i{margin-top:1px}.rules small{display:block;color:var(--ink3);font-size:12px;font-weight:400}
.rules .c{margin-left:auto;color:var(--ink3);font-size:12px;white-space:nowrap}.rules .bad,.rules .bad .c{color:var(--bad);font-weight:600}
.idle ul{margin:0;padding:0;list-style:none;columns:420px;column-gap:32px;color:var(--ink2)}.idle li{padding:2px 0;break-inside:avoid}
.wide{overflow-x:auto}.whole{min-width:1000px}.whole svg,.whole-narrow svg{width:100%;height:auto}.whole-narrow{display:none;max-width:480px}
${embeddedClasses("fo-")}`;

const OTHER_MEDIA = `
@media (max-width:1000px){.account{grid-template-columns:minmax(0,1fr)}}
@media ${PHONE},${SHORT}{.desktop{display:none!important}.phone{display:inline}.btn.phone{display:inline-flex}#actions>.btn{height:40px;min-width:36px}#actions .label{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}}
@media ${PHONE}{
#top{flex-wrap:wrap;align-content:end;height:83px;row-gap:0;padding:0 8px 0 16px}#top .crumbs{flex:1 1 0;max-width:none}#top .about{display:none}
#top:has(.warned) .crumbs>:is(b,i){display:none}#top:not(:has(#views)){height:44px;align-content:center}#top:has(#views):after{content:"";order:8;width:100%}#top .crumbs{margin-block:5px}#top .pill{margin-right:8px}#views{order:9;flex:1;margin:0;height:40px}#views a{flex:1;padding:0}#actions{order:10;gap:0;margin-left:0}
.doc{padding:16px 16px 40px}.doc h1,.doc h1.long{font-size:20px;line-height:25px;gap:8px}.doc h1 .i{width:22px}.lede{font-size:14px}
.doc .btn{height:40px;min-width:40px}.steps a{font-size:13px;gap:8px;grid-template-columns:20px minmax(54px,max-content) minmax(0,1fr) 16px}
.why a{grid-template-columns:minmax(56px,max-content) minmax(0,1fr) 16px}.why .what{grid-area:2/2}.why .gap{padding-left:68px}
.card{padding:12px}.card dl{grid-template-columns:minmax(0,1fr);gap:0}.card dd{margin-bottom:6px}}
@media screen and (max-width:760px){.wide:has(+.whole-narrow){display:none}.whole-narrow{display:block}}
@media (forced-colors:active){:root{${systemVariables()}}.pill,.btn[aria-pressed=true]{border:2px solid CanvasText}}
@media print{@page{size:A4;margin:14mm}#top{position:static;padding:0}#views,#actions,#timeline,.doc .btn,.steps .i,.why .i,.card details:not([open]),.more>summary{display:none!important}
#summary{display:block!important}.doc{padding:12px 0 0;font-size:11px}.doc h1{font-size:20px}.lede{font-size:13px}.steps a{font-size:12px;padding:2px 0}.why a{padding:1px 0}.whole{min-width:0}
.account{grid-template-columns:minmax(0,1fr) 230px;gap:24px}.sec{margin-top:16px}.rules{columns:3;column-gap:16px}tr,.whole{break-inside:avoid}.more::details-content{content-visibility:visible;display:block}}`;

/** The style of every page: its controls, its header, and a document such as the summary. */
export const PAGE_STYLE = TOKENS_CSS + BASE + HEADER + DOCUMENT + OTHER_MEDIA;
