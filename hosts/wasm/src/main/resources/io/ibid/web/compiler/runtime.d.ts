export interface LoadOptions {
  /** Hears of a trap or a stack overflow, once. No Java handler ran, so the instance rejects every later call. */
  onCrash?(cause: Error): void;
}

/** Starts an instance. Its exports are the static methods of the main class that have `@JSExport`. */
export function load<Exports = unknown>(source: BufferSource | Response | WebAssembly.Module, options?: LoadOptions): Promise<{ exports: Exports }>;
