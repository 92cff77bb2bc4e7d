/** What the engine is opened with. It gets these as a CBOR struct, without the absent fields. */
export interface OpenOptions {
  databaseID: string;
  /** The server's URL, if there is a server. */
  url?: string;
  privateKey?: string;
  /** An absolute path in Node, and the name of the OPFS folder in a browser. */
  directory: string;
  encryptionKey?: Uint8Array;
  platform: 'browser' | 'node';
}
