package io.ibid.core.sync.status;

import io.ibid.core.store.Undelivered;
import io.ibid.core.store.UndeliveredSource;
import io.ibid.core.store.read.Published;
import java.util.List;
import java.util.stream.Stream;

/** The undelivered work of all sources, from which the status and the waits derive. See docs/eviction.md. Any thread. */
public final class UndeliveredWork implements UndeliveredSource {
    private volatile List<UndeliveredSource> sources = List.of();

    UndeliveredWork() {}

    /** Called while the database opens. */
    public void add(UndeliveredSource source) {
        sources = Stream.concat(sources.stream(), Stream.of(source)).toList();
    }

    @Override
    public List<Undelivered> list(Published now) {
        return sources.stream().flatMap(source -> source.list(now).stream()).toList();
    }

    @Override
    public long syncedUpTo(Published now, boolean isServer) {
        return sources.stream()
                .mapToLong(source -> source.syncedUpTo(now, isServer))
                .reduce(Long.MAX_VALUE, Math::min);
    }

    @Override
    public boolean holdsBack(Published now, long commit) {
        return sources.stream().anyMatch(source -> source.holdsBack(now, commit));
    }
}
