/** TeaVM's runtime, which the build takes from beside the Wasm. */
declare module 'ibid-wasm-runtime' {
  export function load(
    wasm: Uint8Array | WebAssembly.Module,
    options: { onCrash(error: Error): void },
  ): Promise<{ exports: unknown }>;
}
