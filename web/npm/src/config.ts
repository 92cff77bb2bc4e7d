/** Whom a database syncs with. */
export type DittoConfigConnect = { mode: 'server'; url: string } | { mode: 'smallPeersOnly'; privateKey?: string };

/** What `Ditto.open` needs. */
export class DittoConfig {
  databaseID: string;
  connect: DittoConfigConnect;
  persistenceDirectory: string | undefined;

  constructor(databaseID: string, connect: DittoConfigConnect, persistenceDirectory?: string) {
    this.databaseID = databaseID;
    this.connect = connect;
    this.persistenceDirectory = persistenceDirectory;
  }
}
