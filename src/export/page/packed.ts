import { gzipSync } from "node:zlib"

/** The Base85 alphabet starts at this character code. Its 21st character, `<`, is special in HTML, so `}` replaces it. */
const first = 40
const [bracket, instead] = ["<", "}"]

const digits = (word: number): string =>
  String.fromCharCode(...[85 ** 4, 85 ** 3, 85 ** 2, 85, 1].map((unit) => first + (Math.floor(word / unit) % 85)))

/**
 * Returns an element with the gzipped script, and a script that unpacks and runs it. Base85 encodes 4 bytes as 5 characters, which
 * is 1/16 shorter than base64.
 */
export const packed = (script: string): string => {
  const bytes = gzipSync(script, { level: 9 })
  const padded = Buffer.concat([bytes, Buffer.alloc(3)])
  let text = ""
  for (let at = 0; at < bytes.length; at += 4) text += digits(padded.readUInt32BE(at))
  return `<script type="text/plain" id="code" data-size="${bytes.length}">${text.replaceAll(bracket, instead)}</script>
<script>${start}</script>`
}

const start = `(async()=>{const e=document.getElementById("code"),t=e.textContent,b=new Uint8Array(t.length/5*4);for(let i=0,o=0;i<t.length;){let v=0;for(let n=0;n<5;n++){const c=t.charCodeAt(i++);v=v*85+(c===125?20:c-40)}for(const u of[16777216,65536,256,1])b[o++]=v/u&255}const s=document.createElement("script");s.textContent=await new Response(new Blob([b.subarray(0,e.dataset.size)]).stream().pipeThrough(new DecompressionStream("gzip"))).text();document.head.append(s)})()`
