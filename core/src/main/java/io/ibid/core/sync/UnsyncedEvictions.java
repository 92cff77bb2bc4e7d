package io.ibid.core.sync;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code system:unsynced_evictions}: by collection, the evicted documents that are retained until a remote peer has their changes. Any thread.
 *
 * @param published the newest durable state; each call's result is closed here
 */
record UnsyncedEvictions(Supplier<Published> published) implements SystemCollection {
    @Override
    public String name() {
        return "unsynced_evictions";
    }

    @Override
    public List<Value.Struct> rows() {
        try (Published now = published.get()) {
            return now.retained().sizes().entrySet().stream()
                    .map(collection -> Value.Struct.builder()
                            .put("_id", Value.of(collection.getKey()))
                            .put("documents", Value.of(collection.getValue().documents()))
                            .put("bytes", Value.of(collection.getValue().bytes()))
                            .build())
                    .toList();
        }
    }
}
