package io.ibid.core.sync.progress;

import io.ibid.core.storage.Storage;
import java.util.ArrayList;
import java.util.List;

/** Defers the merges of a storage for as long as any transfer wants that. Loop only. */
public final class MergeDeferrals {
    private final Storage storage;
    private final List<Object> owners = new ArrayList<>(0);

    public MergeDeferrals(Storage storage) {
        this.storage = storage;
    }

    public boolean has(Object owner) {
        return owners.contains(owner);
    }

    public void set(Object owner, boolean isDeferred) {
        owners.remove(owner);
        if (isDeferred) {
            owners.add(owner);
        }
        storage.deferMerges(!owners.isEmpty());
    }
}
