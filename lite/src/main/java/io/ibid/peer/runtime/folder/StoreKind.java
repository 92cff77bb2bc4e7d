package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.engine.StoreEngine;

/** The stores that a folder can have. */
public enum StoreKind {
    ROCKSDB;

    /** @throws IbidException {@code store/backend} when the program lacks the engine's library */
    public StoreEngine engine() {
        try {
            return Class.forName("io.ibid.peer.rocksdb.RocksEngine")
                    .asSubclass(StoreEngine.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot load RocksDB: depend on io.ibid:ibid-peer", e);
        }
    }
}
