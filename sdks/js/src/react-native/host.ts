import { decode } from '../cbor.ts';
import type { FramePipe, NativeHost, PipeListener } from '../client/native-host.ts';
import type { DittoConfigConnectServer } from '../config.ts';
import { messageOf } from '../errors.ts';
import { logFailure } from '../logger.ts';
import { fromBase64, java, toBase64 } from './module.ts';

/** A queue of the Java module. It asks for each batch of frames, so a backlog stays in the queue, which has limits. */
class ModulePipe implements FramePipe {
  isWritable = true;
  readonly #module = java();
  readonly #queue = this.#module.open();

  constructor({ onData, onClosed }: PipeListener) {
    this.#pull(onData)
      .then(() => 'Java has closed its queue', messageOf)
      .then((cause) => {
        this.end();
        onClosed(cause);
      });
  }

  write(parts: Uint8Array[]): void {
    this.#module.send(this.#queue, toBase64(parts));
  }

  end(): void {
    this.isWritable = false;
    this.#module.close(this.#queue);
  }

  async #pull(onData: PipeListener['onData']): Promise<void> {
    for (let batch = await this.#module.next(this.#queue); batch; batch = await this.#module.next(this.#queue)) {
      onData(fromBase64(batch));
    }
  }
}

export const javaHost: NativeHost = {
  databases: new Set(),
  openPipe: (listener) => new ModulePipe(listener),
  // The engine reads its file of CAs while it opens.
  async withTrust(cbor, open) {
    const options = decode<{ connect: DittoConfigConnectServer }>(cbor);
    const { serverCaPem, ...connect } = options.connect;
    if (!serverCaPem) {
      return open(cbor);
    }
    const serverCaFile = await java().createTemporaryFile(toBase64([new TextEncoder().encode(serverCaPem)]));
    return open({ ...options, connect: { ...connect, serverCaFile } }).finally(() =>
      java()
        .deleteFile(serverCaFile)
        .catch(logFailure(`Deleting ${serverCaFile}`)),
    );
  },
};
