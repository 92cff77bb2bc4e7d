/** The worker that starts before any client, and compiles the Wasm during its download. The first client takes it. */

import { type Compile, type Compiled, VERSION } from '../protocol.ts';

let spare: Worker | undefined;

/** Starts the spare worker, unless it runs already or its script is on another origin. */
export function startSpare(script: URL): void {
  if (spare || script.origin !== globalThis.origin) {
    return;
  }
  try {
    const worker = new Worker(script.href, { name: 'ibid' });
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      if (spare === worker) {
        spare = undefined;
        worker.terminate();
      }
    });
    spare = worker;
  } catch {
    // The client's own attempt reports the cause.
  }
}

export function takeSpare(): Worker | undefined {
  const worker = spare;
  spare = undefined;
  return worker;
}

/**
 * Returns the module that the spare worker has compiled from the URL, or undefined if there is no such worker or it has
 * failed. The page could compile too, but Chromium decodes a streamed module on the thread that asks for it.
 */
export function compileInSpare(url: string): Promise<WebAssembly.Module | undefined> {
  const worker = spare;
  if (!worker) {
    return Promise.resolve(undefined);
  }
  const listeners = new AbortController();
  const { signal } = listeners;
  return new Promise<WebAssembly.Module | undefined>((resolve) => {
    worker.addEventListener('message', ({ data }: MessageEvent<Compiled>) => resolve(data.module), { signal });
    worker.addEventListener('messageerror', () => resolve(undefined), { signal });
    worker.addEventListener('error', () => resolve(undefined), { signal });
    worker.postMessage({ task: 'compile', version: VERSION, url } satisfies Compile);
  }).finally(() => listeners.abort());
}
