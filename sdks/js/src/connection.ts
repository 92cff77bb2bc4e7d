import type { DittoError } from './errors.ts';

/**
 * What runs the engine. Only the Wasm has the calls for tabs and `storage.status`, and only the native
 * library has ports, discovery, radios and paths.
 */
export type Host = 'wasm' | 'native';

/** Standing state in the engine, such as an observer or a subscription. */
export interface Watch {
  /** The id of the call. It stays the same with a new leader. */
  readonly id: number;
  /** Ends the watch. No event follows. Cancelling twice is harmless. */
  cancel(): void;
}

/**
 * Creates the arguments of a call each time that it is sent. `isRetry` is whether an earlier copy may have reached a
 * leader.
 */
export type FreshArguments = (isRetry: boolean) => object;

/**
 * The calls of one `Ditto` to the engine, which runs in a worker of this tab or of another.
 *
 * Calls start in the order in which they were made, with a new leader too. Arguments are encoded at once, so the caller
 * may change them afterwards.
 */
export interface Connection {
  readonly host: Host;
  /**
   * Makes a call with one reply, before which `onPart` may get events. A new leader gets a pending request again, with
   * the same client and id.
   */
  request<T>(method: string, args?: object | FreshArguments, onPart?: (part: never) => void): Promise<T>;
  /**
   * Makes a call with events. A new leader gets it again. An error ends it, and so does a reply, which counts as its last
   * event. Throws if the connection is closed.
   */
  watch<T>(
    method: string,
    args: object | FreshArguments,
    onEvent: (event: T) => void,
    onError: (error: DittoError) => void,
  ): Watch;
  /**
   * Makes a request that changes the engine's memory. Each new leader gets it again, also after its reply, until it fails
   * or is cancelled. Cancelling does not undo it. Throws if the connection is closed.
   */
  set(method: string, args: object | FreshArguments, onReply: () => void, onError: (error: DittoError) => void): Watch;
  /** Makes a request that ends some state of this instance. Closing does that too, and therefore does not wait for it. */
  end(method: string, args?: object): void;
  /** Waits for the pending requests, and ends all watches. */
  close(): Promise<void>;
}
