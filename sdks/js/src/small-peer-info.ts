import { check } from './checks.ts';
import type { Connection } from './connection.ts';
import { checkMetadata, DeviceSetting, type Metadata, metadataToJSON } from './device.ts';
import type { Ditto } from './ditto.ts';
import { DittoError } from './errors.ts';
import { logFailure } from './logger.ts';

const MAX_METADATA_BYTES = 128 * 1024;

/** The report that this device sends to its server: one document in `__small_peer_info`, which the console shows. */
export class SmallPeerInfo {
  readonly #ditto: Ditto;
  readonly #connection: Connection;
  readonly #enabled: DeviceSetting<boolean>;
  #isEnabled = true;
  #storedJSON = '{}';
  /** The metadata that was set, until the engine has stored or rejected it. */
  #pending: { json: string } | undefined;

  /** @internal */
  constructor(ditto: Ditto, connection: Connection) {
    this.#ditto = ditto;
    this.#connection = connection;
    this.#enabled = new DeviceSetting(connection, 'smallPeerInfo.enabled');
    const onChange = (state: { isEnabled: boolean; metadata: string }) => {
      this.#isEnabled = state.isEnabled;
      this.#storedJSON = state.metadata;
    };
    connection.watch('smallPeerInfo.observe', {}, onChange, logFailure('Observing the small peer info'));
  }

  /** Whether this device reports; true after each start. The server keeps what was reported. */
  get isEnabled(): boolean {
    return this.#isEnabled;
  }

  set isEnabled(isEnabled: boolean) {
    check(
      typeof isEnabled === 'boolean',
      'smallPeerInfo.isEnabled',
      isEnabled,
      'a boolean',
      'validation/type-mismatch',
    );
    this.#enabled.set(isEnabled);
    this.#isEnabled = isEnabled;
  }

  /** The app's own part of the report, at most 128 KiB of JSON. It is stored with the database. */
  get metadata(): Metadata {
    return JSON.parse(this.metadataJSONString);
  }

  set metadata(metadata: Metadata) {
    this.metadataJSONString = metadataToJSON('small peer info', metadata);
  }

  get metadataJSONString(): string {
    return this.#pending?.json ?? this.#storedJSON;
  }

  set metadataJSONString(json: string) {
    if (this.#ditto.isClosed) {
      throw new DittoError('store/closed');
    }
    checkMetadata('small peer info', json, MAX_METADATA_BYTES);
    const pending = { json };
    this.#pending = pending;
    this.#connection
      .request('smallPeerInfo.setMetadata', { value: json })
      .catch(logFailure('Storing the small peer info'))
      .then(() => {
        if (this.#pending === pending) {
          this.#pending = undefined;
        }
      });
  }
}
