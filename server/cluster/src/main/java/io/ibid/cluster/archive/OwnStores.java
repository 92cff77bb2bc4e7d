package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.CopyHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The stores that a server has open, and their place among the branches of its archive. Thread-safe. */
final class OwnStores {
    /** An unrelated store lacks even the state before the first write, which a base of format 1 may fill. */
    private static final Position UNRELATED = new Position(0, -1, 0);

    private final DatabaseKey mainKey;
    private final Map<DatabaseKey, RecordingStorage> stores = new ConcurrentHashMap<>();

    OwnStores(DatabaseKey mainKey, RecordingStorage main) {
        this.mainKey = mainKey;
        stores.put(mainKey, main);
    }

    RecordingStorage main() {
        return Objects.requireNonNull(stores.get(mainKey));
    }

    void add(DatabaseKey database, RecordingStorage store) {
        stores.put(database, store);
    }

    void remove(DatabaseKey database) {
        if (!database.equals(mainKey)) {
            stores.remove(database);
        }
    }

    /** Makes each database hold its destinations from its next opening, as in a folder that was copied by hand. */
    void holdAsCopy(long nowMs) {
        for (RecordingStorage store : stores.values()) {
            Batch hold = store.read(snapshot -> {
                Batch entries = new Batch();
                CopyHold.begin(snapshot, entries, nowMs);
                return entries;
            });
            if (!hold.isEmpty()) {
                store.tryWriteOwn(hold, false);
            }
        }
    }

    /** Connects the stores that an earlier release has archived to their generations of format 1. */
    void adoptFormat1(Branches branches, String timeline) {
        stores.forEach((database, store) -> {
            History history = branches.find(database);
            String root = history != null && store.lineage().hasUnknownRoot() ? rootOf(store, history, timeline) : null;
            if (root != null) {
                store.adoptRoot(root);
            }
        });
    }

    /** Returns the generation that the spool names, or else the last one of the store's timeline. */
    private static @Nullable String rootOf(RecordingStorage store, History history, String timeline) {
        Spool.Shipped shipped = store.recovered();
        String root = null;
        for (Generation generation : history.generations()) {
            if (generation.isFormat1() && shipped != null && generation.id().equals(shipped.generation())) {
                return generation.id();
            } else if (generation.isFormat1() && generation.timeline().equals(timeline)) {
                root = generation.id();
            }
        }
        return root;
    }

    /**
     * Returns the tips with which the archive has gone on without these stores. They contain all that the stores' last
     * run has archived, and changes that the stores lack. A tip that has merely forked from that run is not among them.
     */
    List<ArchiveBranch> ahead(Branches branches) {
        Lineage lineage = main().lineage();
        ArchiveBranch last = branches.main().tree().with(lineage).ancestry(lineage.run()).stream()
                .map(branches::ofRun)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return lacking(branches).stream()
                .filter(tip -> last == null || branches.contains(tip, last))
                .toList();
    }

    /** Returns the tips that have changes which these stores lack. */
    List<ArchiveBranch> lacking(Branches branches) {
        return branches.tips().stream()
                .filter(tip -> shared(branches, tip).entrySet().stream().anyMatch(shared -> lacks(tip, shared)))
                .toList();
    }

    private static boolean lacks(ArchiveBranch tip, Map.Entry<DatabaseKey, Position> shared) {
        Position end =
                Objects.requireNonNull(tip.ends().get(shared.getKey())).end().position();
        return end.changes() > shared.getValue().changes();
    }

    /**
     * Returns the position up to which these stores have the changes of a branch, in each of its databases. A database
     * that is not open lacks nothing.
     */
    Map<DatabaseKey, Position> shared(Branches branches, ArchiveBranch branch) {
        Map<DatabaseKey, Position> shared = new HashMap<>();
        branch.ends().forEach((database, end) -> {
            RecordingStorage store = stores.get(database);
            Position common = store == null
                    ? end.end().position()
                    : branches.history(database)
                            .tree()
                            .with(store.lineage())
                            .common(new RunTree.State(store.lineage().run(), store.position()), end.state());
            shared.put(database, common == null ? UNRELATED : common);
        });
        return shared;
    }
}
