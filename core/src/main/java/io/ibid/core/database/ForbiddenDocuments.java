package io.ibid.core.database;

import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.error.Ablation;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Evicts what this device may not have any more, by its own credential, each document once a server has what was written here. Nobody has to
 * tell it which: a partner could only name documents that the device is the first to know of (docs/decisions/permissions.md). Confinement: loop.
 */
final class ForbiddenDocuments {
    private static final Logger log = Logs.of(ForbiddenDocuments.class);

    private static final long LOOK_EVERY_MS = 10_000;

    private final Database database;
    private final Env env;
    private final Predicate<DocumentKey> allowed;
    /** No forbidden document is here whose last change is not after this commit. */
    private long cleanUpTo;

    private ForbiddenDocuments(Database database, Env env, Predicate<DocumentKey> allowed) {
        this.database = database;
        this.env = env;
        this.allowed = allowed;
    }

    /** From now on it runs by itself, where there is something that this device may not have. */
    static void watch(Database database, Env env, DatabaseConfig config) {
        Predicate<DocumentKey> allowed = config.access().own();
        if (allowed != null && !config.ablation().has(Ablation.Switch.NOREVOKE)) {
            env.timers().after(0, new ForbiddenDocuments(database, env, allowed)::look);
        }
    }

    private void look() {
        long serverHas = database.sync().peers().serverHas();
        SyncScopes scopes = database.parameters().current().get(Catalogue.USER_COLLECTION_SYNC_SCOPES);
        Published published = database.published();
        List<DocumentKey> found = new ArrayList<>();
        long[] clean = new long[1];
        env.offload()
                .run(
                        () -> clean[0] = scan(
                                published, key -> scopes.of(key.collection()).admits(true), serverHas, found),
                        failure -> {
                            published.close();
                            if (failure == null) {
                                cleanUpTo = clean[0];
                                evict(found, serverHas);
                            } else {
                                goOn(failure);
                            }
                        });
    }

    /** Any thread. Finds forbidden documents that a server has; gives the commit up to which there are none, such or others. */
    private long scan(Published published, Predicate<DocumentKey> isSent, long serverHas, List<DocumentKey> found) {
        long clean = published.commitId();
        try (ChangeScan scan = published.changes(null, cleanUpTo, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                if (!entry.evicted() && !allowed.test(entry.key()) && isThere(published.record(entry.key()))) {
                    clean = Math.min(clean, entry.commit() - 1);
                    if (entry.commit() <= serverHas && isSent.test(entry.key())) {
                        found.add(entry.key());
                    }
                    if (StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS.isReachedBy(found.size())) {
                        break;
                    }
                }
            }
        }
        return clean;
    }

    /** Of what was deleted only the mark is left, which says nothing. */
    private static boolean isThere(@Nullable Record record) {
        return record != null && record.isVisible(false);
    }

    private void evict(List<DocumentKey> found, long serverHas) {
        if (found.isEmpty()) {
            env.timers().after(LOOK_EVERY_MS, this::look);
            return;
        }
        database.writer().submit(head -> evict(head, found, serverHas), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                goOn(cause);
            } else {
                log.info("Evicted {} documents that this device is no longer permitted to hold", found.size());
                look();
            }
        });
    }

    /** Holder of the write lock. */
    private Proposal evict(Head head, List<DocumentKey> found, long serverHas) {
        Transaction transaction = head.transaction(WriteSettings.STANDARD);
        for (DocumentKey key : found) {
            Record record = head.record(key);
            if (record != null && record.commit() <= serverHas) {
                transaction.evict(key.collection(), key.id());
            }
        }
        return transaction.seal();
    }

    private void goOn(Throwable failure) {
        log.warn(
                "Evicting documents that this device is no longer permitted to hold failed and will be retried: {}",
                failure.getMessage());
        env.timers().after(LOOK_EVERY_MS, this::look);
    }
}
