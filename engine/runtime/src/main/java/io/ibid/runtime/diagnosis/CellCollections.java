package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.value.Value;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A cell's own collections: those that have had the scope SmallPeersOnly on a regional server, and since then no scope that
 * admits servers. They are stored, so that a server withholds them when it starts or takes over without that scope.
 */
final class CellCollections {
    private static final Logger log = Logs.of(CellCollections.class);
    private static final String NAMESPACE = "sync";
    private static final String NAME = "own collections";

    private final Database database;

    /** Null until {@link #update} has run. */
    private volatile @Nullable SortedSet<String> present;

    /** Whether the storage has or is writing {@link #present}. Loop only. */
    private boolean isSaved;

    CellCollections(Database database) {
        this.database = database;
    }

    /** Any thread. */
    SortedSet<String> names() {
        SortedSet<String> known = present;
        return known != null ? known : Objects.requireNonNullElse(stored(), new TreeSet<>());
    }

    /** Follows the configured scopes of a regional server, and adds those that its own collections lack. Loop only. */
    SyncScopes update(SyncScopes configured) {
        database.assertOnLoop();
        SortedMap<String, SyncScope> scopes = new TreeMap<>(configured.byCollection());
        SortedSet<String> former = present;
        if (former == null) {
            former = stored();
            isSaved = former != null;
        }
        SortedSet<String> next = new TreeSet<>(former == null ? withheldByEarlierRelease() : former);
        scopes.forEach((collection, scope) -> {
            if (scope == SyncScope.SMALL_PEERS_ONLY) {
                next.add(collection);
            } else if (scope.admits(true)) {
                next.remove(collection);
            }
        });
        present = next;
        if (!isSaved || !next.equals(former)) {
            save(next);
        }
        next.forEach(collection -> scopes.putIfAbsent(collection, SyncScope.SMALL_PEERS_ONLY));
        return new SyncScopes(scopes);
    }

    private Set<String> withheldByEarlierRelease() {
        try (Published now = database.published()) {
            return Deliveries.withheldFromServers(now.image().snapshot());
        }
    }

    private @Nullable SortedSet<String> stored() {
        if (!(database.localState().get(NAMESPACE, NAME) instanceof Value.Array array)) {
            return null;
        }
        SortedSet<String> names = new TreeSet<>();
        array.elements().forEach(name -> names.add(((Value.Text) name).value()));
        return names;
    }

    private void save(SortedSet<String> names) {
        isSaved = true;
        Value array = new Value.Array(names.stream().<Value>map(Value::of).toList());
        database.localState().update(new LocalState.Update().put(NAMESPACE, NAME, array), failure -> {
            if (failure != null) {
                isSaved = false;
                log.warn(
                        "Cannot store which collections this server keeps from its upstream, so its next start needs their scopes: {}",
                        failure.getMessage());
            }
        });
    }
}
