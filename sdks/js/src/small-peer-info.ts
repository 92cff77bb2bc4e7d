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
  readonly #enabled: DeviceSetting;
  #isEnabled = true;
  #storedJSON = '{}';
  /** The metadata as it was set here, until the engine rejects it or has another. `stored` is the engine's spelling of it. */
  #own: { json: string; stored?: string } | undefined;

  /** @internal */
  constructor(ditto: Ditto, connection: Connection) {
    this.#ditto = ditto;
    this.#connection = connection;
    this.#enabled = new DeviceSetting(connection, 'smallPeerInfo.set');
    const onChange = (state: { isEnabled: boolean; metadataJson: string }) => {
      this.#isEnabled = state.isEnabled;
      this.#storedJSON = state.metadataJson;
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
    this.#enabled.set({ isEnabled });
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
    const own = this.#own;
    return own && (own.stored ?? this.#storedJSON) === this.#storedJSON ? own.json : this.#storedJSON;
  }

  set metadataJSONString(json: string) {
    if (this.#ditto.isClosed) {
      throw new DittoError('store/closed');
    }
    checkMetadata('small peer info', json, MAX_METADATA_BYTES);
    const own: { json: string; stored?: string } = { json };
    this.#own = own;
    this.#connection.request('smallPeerInfo.set', { metadataJson: json }).then(
      () => {
        own.stored = this.#storedJSON;
      },
      (error) => {
        this.#own = this.#own === own ? undefined : this.#own;
        logFailure('Storing the small peer info')(error);
      },
    );
  }
}
