/** TeaVM's runtime, which the build takes from beside the Wasm. */
declare module 'ibid-wasm-runtime' {
  export function load(wasm: Uint8Array | WebAssembly.Module): Promise<{ exports: unknown }>;
}
