import type { Connection } from './connection.ts';
import { messageOf } from './errors.ts';
import { Logger } from './logger.ts';

export interface StorageStatus {
  /** `memory` in a browser without OPFS, such as a private window of Firefox or Safari. Data that has not synced is then lost with the tab. */
  kind: 'opfs' | 'files' | 'memory';
  /** False if the browser may delete the database when it runs short of space. */
  isPersistent: boolean;
  /** The space that the database uses of the disk or the quota, including the space that it reserves for `EVICT`. */
  usedBytes: number;
  /** The part for documents, indexes and small attachments. */
  storeBytes: number;
  /** The part for all other attachments. */
  attachmentBytes: number;
}

type DiskItem = { path: string; sizeInBytes: number; children: DiskItem[] | null };

/** Where a database keeps its data. */
export class DittoStorage {
  readonly #connection: Connection;
  #hasWritten = false;

  /** @internal */
  constructor(connection: Connection) {
    this.#connection = connection;
  }

  async status(): Promise<StorageStatus> {
    if (this.#connection.host === 'native') {
      return statusOfFolder(await this.#connection.request<DiskItem>('disk.usage'));
    }
    const status = await this.#connection.request<Omit<StorageStatus, 'isPersistent'>>('storage.status');
    const isPersistent = status.kind === 'opfs' ? await navigator.storage.persisted?.() : status.kind === 'files';
    return { ...status, isPersistent: isPersistent === true };
  }

  /**
   * Asks the browser never to delete the site's data by itself, and resolves to whether the database is persistent now. Firefox asks the user
   * first, and Safari agrees only for an app on the home screen or in the Dock. Only a page can ask, not a worker.
   * The first write of each instance asks too.
   */
  async persist(): Promise<boolean> {
    const { kind, isPersistent } = await this.status();
    return isPersistent || (kind === 'opfs' && (await navigator.storage.persist?.()) === true);
  }

  /** @internal From the first write on, the site may hold the only copy of some data. */
  onWrite(): void {
    if (!this.#hasWritten && typeof globalThis.navigator?.storage?.persist === 'function') {
      this.#hasWritten = true;
      this.persist().catch((thrown) => Logger.debug(`Asking for persistent storage failed: ${messageOf(thrown)}`));
    }
  }
}

function statusOfFolder({ sizeInBytes, children }: DiskItem): StorageStatus {
  const bytesOf = (name: string) => children?.find(({ path }) => path === name)?.sizeInBytes ?? 0;
  return {
    kind: 'files',
    usedBytes: sizeInBytes,
    storeBytes: bytesOf('ditto_store'),
    attachmentBytes: bytesOf('ditto_attachments'),
    isPersistent: true,
  };
}
