/** Ibid's SDK with RocksDB. The API is that of ibid.lite; the module is open so that ibid.jvm can load the engine. */
open module ibid.peer {
    requires transitive ibid.lite;
    requires ibid.core;
    requires org.slf4j;
    requires rocksdbjni;

    provides io.ibid.peer.engine.StoreEngine with
            io.ibid.peer.rocksdb.RocksEngine;
}
