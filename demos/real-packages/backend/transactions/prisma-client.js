/** A Prisma client without models. It takes the place of the output of `prisma generate`, so that the demo needs no build step. */
import { getPrismaClient } from "@prisma/client/runtime/client"

export const PrismaClient = getPrismaClient({
  clientVersion: "7.10.1",
  activeProvider: "postgresql",
  previewFeatures: [],
  inlineSchema: 'datasource db {\n  provider = "postgresql"\n}\n',
  runtimeDataModel: { models: {}, enums: {}, types: {} },
  // The encoding of a graph without nodes.
  parameterizationSchema: { strings: [], graph: "AAAA" },
  compilerWasm: {
    importName: "./query_compiler_fast_bg.js",
    getRuntime: () => import("@prisma/client/runtime/query_compiler_fast_bg.postgresql.mjs"),
    async getQueryCompilerWasmModule() {
      const { wasm } = await import("@prisma/client/runtime/query_compiler_fast_bg.postgresql.wasm-base64.mjs")
      return new WebAssembly.Module(Buffer.from(wasm, "base64"))
    },
  },
})
