/**
 * A script packed into the text of a page: four bytes are five characters, which is a sixteenth less than base64 takes. All of them may stand in
 * an element of HTML.
 */
import { gzipSync } from "node:zlib"

/** The characters begin with this one. The last one stands for the only one of them that would mean something, which is the 21st. */
const first = 40
const [bracket, instead] = ["<", "}"]

const digits = (word: number): string =>
  String.fromCharCode(...[85 ** 4, 85 ** 3, 85 ** 2, 85, 1].map((unit) => first + (Math.floor(word / unit) % 85)))

/** The element with a script, and the one that unpacks and runs it. */
export const packed = (script: string): string => {
  const bytes = gzipSync(script, { level: 9 })
  const padded = Buffer.concat([bytes, Buffer.alloc(3)])
  let text = ""
  for (let at = 0; at < bytes.length; at += 4) text += digits(padded.readUInt32BE(at))
  return `<script type="text/plain" id="code" data-size="${bytes.length}">${text.replaceAll(bracket, instead)}</script>
<script>${start}</script>`
}

const start = `(async()=>{const e=document.getElementById("code"),t=e.textContent,b=new Uint8Array(t.length/5*4);for(let i=0,o=0;i<t.length;){let v=0;for(let n=0;n<5;n++){const c=t.charCodeAt(i++);v=v*85+(c===125?20:c-40)}for(const u of[16777216,65536,256,1])b[o++]=v/u&255}const s=document.createElement("script");s.textContent=await new Response(new Blob([b.subarray(0,e.dataset.size)]).stream().pipeThrough(new DecompressionStream("gzip"))).text();document.head.append(s)})()`
