/** The style sheet of exported pages. */
import { colours, svgRules } from "../svg/style.ts"

const rules = `
body{margin:0 auto;max-width:1080px;padding:1.2rem 1rem 3rem;background:var(--ground);color:var(--plain);font:16px/1.5 system-ui,sans-serif}
h1{font-size:1.45rem;line-height:1.3;margin:.1rem 0 .3rem;text-wrap:balance}
h2{font-size:1rem;margin:1.6rem 0 .3rem}
p{margin:.2rem 0}
.small{color:var(--dim);font-size:.9rem}
#verdict{margin-bottom:.9rem}
#stages{display:flex;flex-wrap:wrap;gap:1rem}
figure{flex:1 1 340px;margin:0;min-width:0}
figcaption,time,#time,kbd{font:.85rem ui-monospace,monospace}
figcaption{font-weight:600;overflow-wrap:anywhere}
svg{display:block;width:100%;height:auto}
h2:has(+ol:empty){display:none}
#desk,#change{display:none}
.alive #desk,.alive #change:not([hidden]){display:block}
[data-step="break it"] :is(#designs,#whole){display:none}
#lesson{margin:1rem 0;padding:.2rem 1rem .6rem;border:1px solid var(--border);border-left:4px solid var(--focus);border-radius:6px}
#lesson h2{margin-top:.5rem;color:var(--focus);font-size:.85rem;letter-spacing:.06em}
#lesson .strong{font-weight:600;font-size:1.1rem}
#lesson b{margin-right:.25rem}
#lesson b.dim{display:inline-block;min-width:2.6rem;font-weight:400}
#lesson p{overflow-wrap:anywhere}
#lesson kbd{margin-right:.45rem;padding:0 .35rem;border:1px solid var(--faint);border-radius:4px;color:var(--dim)}
#lesson [aria-pressed=true] kbd{color:inherit}
@media(hover:none){.bar:not(#options) kbd{display:none}}
.bar:empty,.bad:empty{display:none}
#options button{font-size:1rem;text-align:left}
.bar{display:flex;gap:.5rem;align-items:center;flex-wrap:wrap;margin:.5rem 0}
button,select{font:inherit;font-size:.9rem;color:var(--plain);background:none;border:1px solid var(--border);border-radius:6px;padding:.25rem .7rem;cursor:pointer;min-height:2rem}
select{background:var(--ground)}
button:hover{border-color:var(--focus)}
button[aria-pressed=true]{background:var(--focus);border-color:var(--focus);color:var(--ground)}
:focus-visible{outline:2px solid var(--focus);outline-offset:2px}
#play{min-width:7.5rem}
.small a{color:var(--focus)}
#faults{box-sizing:border-box;font:inherit;font-size:.9rem;color:inherit;background:none;border:1px solid var(--border);border-radius:6px;padding:.25rem .5rem;min-height:2rem;width:13rem;max-width:100%}
#crash{border-color:var(--bad);color:var(--bad)}
.scrub{position:relative;flex:1 1 200px}
.scrub input{width:100%;margin:0;accent-color:var(--focus)}
#marks>*{position:absolute;top:1.25rem;width:2px;height:.45rem;background:var(--warn)}
#marks b{background:var(--bad);right:0;width:auto;height:.2rem}
time,#time{color:var(--dim)}
#time{min-width:15rem}
time{margin-right:.4rem}
#designs div{margin:.35rem 0}
#designs span{color:var(--dim);margin-right:.3rem}
#designs button{margin:.1rem 0}
summary{cursor:pointer}
ol{padding-left:1.4rem;margin:.4rem 0}
li{margin:.2rem 0}
li a{color:inherit;text-decoration:none}
li a:hover{text-decoration:underline}
li.to-come{color:var(--dim)}
pre{overflow-x:auto;font:13px/1.45 ui-monospace,monospace;padding:.6rem .8rem;border:1px solid var(--faint);border-radius:6px}
#replay{user-select:all;white-space:pre-wrap;overflow-wrap:anywhere}
@media print{#desk,#change,#keys,details:not([open]){display:none!important}body{max-width:none;padding:0;font-size:11pt}figure,ol,pre{break-inside:avoid}*{print-color-adjust:exact}}
`

export const pageStyle = colours + svgRules + rules.replaceAll("\n", "")
