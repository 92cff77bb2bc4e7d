package io.ibid.runtime.device;

import io.ibid.core.database.Database;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import java.util.List;

/** {@code system:collection_sizes}: how many documents each collection has now. It needs no scan. Any thread. */
public record CollectionSizes(Database database) implements SystemCollection {
    @Override
    public Object stamp(Published now) {
        return List.of(now.stamp(), database.settings().reading());
    }

    @Override
    public String name() {
        return "collection_sizes";
    }

    @Override
    public List<Value.Struct> rows() {
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            return snapshot.collections().stream()
                    .map(collection -> Value.Struct.builder(2)
                            .put("_id", Value.of(collection))
                            .put("documents", Value.of(source.count(collection)))
                            .build())
                    .toList();
        }
    }
}
