package io.ibid.core.database;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Decided;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.References;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.SetAsideList;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Evicts the documents that this device's login may not read, and deletes their attachments (docs/decisions/permissions.md). A document with
 * changes that are only here stays until a server has accepted them. A document that the device may write, and has written since its read
 * rules last changed, stays too: it reveals nothing to its author. Loop only.
 */
final class ForbiddenDocuments {
    private static final Logger log = Logs.of(ForbiddenDocuments.class);
    private static final long FIRST_DELAY_MS = 100;
    private static final long DELAY_MS_MAX = 10_000;

    /** The local state that holds the read rules, and the commit at which they took effect. */
    private static final String NAMESPACE = "login";

    private static final String READ_RULES = "read rules";

    private final Database database;
    private final Env env;

    /** Null while the login may read everything. */
    private @Nullable Sweep current;

    ForbiddenDocuments(Database database, Env env) {
        this.database = database;
        this.env = env;
    }

    /** Starts over with the permissions of a new login. */
    void apply(Permissions permissions) {
        if (current != null && current.permissions.equals(permissions)) {
            return;
        }
        long rulesSince = recordReadRules(permissions);
        current = permissions.readsEverything() ? null : new Sweep(permissions, rulesSince);
        if (current != null) {
            current.scheduleScan();
        }
    }

    /** Returns the commit at which these read rules took effect. */
    private long recordReadRules(Permissions permissions) {
        Value rules = permissions.readsEverything()
                ? Value.TRUE
                : permissions.toValue().get("read");
        Value stored = database.localState().get(NAMESPACE, READ_RULES);
        if (stored == null && permissions.readsEverything()) {
            return 0;
        }
        if (stored instanceof Value.Struct earlier
                && earlier.get("rules").equals(rules)
                && earlier.get("since") instanceof Value.Int(long since)) {
            return since;
        }
        boolean isFirstLogin = stored == null && database.sync().peers().all().isEmpty();
        long since = isFirstLogin ? 0 : head();
        Value entry = Value.Struct.builder()
                .put("rules", rules)
                .put("since", Value.of(since))
                .build();
        database.localState().update(new LocalState.Update().put(NAMESPACE, READ_RULES, entry), failure -> {
            if (failure != null) {
                log.warn("Cannot record when the read permissions changed: {}", failure.getMessage());
            }
        });
        return since;
    }

    private long head() {
        try (Published published = database.published()) {
            return published.commitId();
        }
    }

    private record Positions(long head, long serverHas) {}

    /**
     * The local changes that a server's acknowledgement passes without the server having them. Safe on any thread.
     *
     * @param scopes those in force, and those under which the servers have acknowledged
     */
    private record Withheld(List<SyncScopes> scopes, List<SetAsideList> refused) {
        boolean contains(ChangeEntry entry) {
            DocumentKey key = entry.key();
            return entry.origin() == null
                    && (scopes.stream()
                                    .anyMatch(each -> !each.of(key.collection()).admits(true))
                            || refused.stream().anyMatch(list -> list.hasUnlisted() || list.contains(key)));
        }
    }

    /** What one scan has found. Filled off the loop. */
    private static final class Findings {
        /** Each with the commit of its last change. */
        private final SortedMap<DocumentKey, Long> evictable = new TreeMap<>();

        private final SortedSet<AttachmentId> attachments = new TreeSet<>();
        private long cleanUpTo;
        private long withheldAfter = Long.MAX_VALUE;
    }

    /** The scans under one set of permissions. They are frequent at first, because a server is about to acknowledge, and then back off. */
    private final class Sweep {
        private final Permissions permissions;
        private final long rulesSince;
        private long delayMs = FIRST_DELAY_MS;

        /** No document that must go has its last change at or before this commit, unless it is withheld. */
        private long cleanUpTo;

        /** Withheld documents may stay for ever, so they are scanned again only when this changes. */
        private Withheld withheld = new Withheld(List.of(), List.of());

        /** The withheld documents that scans have passed have their last changes after this commit. */
        private long withheldAfter = Long.MAX_VALUE;

        /** The positions at the last scan that found nothing to evict. Until they move, another scan would find the same. */
        private @Nullable Positions idleAt;

        Sweep(Permissions permissions, long rulesSince) {
            this.permissions = permissions;
            this.rulesSince = rulesSince;
        }

        void scheduleScan() {
            env.timers().after(delayMs, this::scan);
            delayMs = Math.min(delayMs + delayMs / 2, DELAY_MS_MAX);
        }

        private void scan() {
            if (current != this) {
                return;
            }
            updateWithheld();
            Positions positions = new Positions(head(), database.sync().peers().serverHas());
            if (positions.equals(idleAt)) {
                scheduleScan();
                return;
            }

            Published published = database.published();
            Findings findings = new Findings();
            env.offload().run(() -> scan(published, positions.serverHas(), findings), failure -> {
                published.close();
                if (failure != null) {
                    retry(failure);
                } else if (current == this) {
                    cleanUpTo = findings.cleanUpTo;
                    withheldAfter = Math.min(withheldAfter, findings.withheldAfter);
                    idleAt = findings.evictable.isEmpty() ? positions : null;
                    evict(findings);
                }
            });
        }

        private void updateWithheld() {
            Withheld now = new Withheld(
                    database.sync().deliveries().scopesTowardServers(),
                    database.sync().peers().refusedByServers());
            if (!now.equals(withheld)) {
                withheld = now;
                cleanUpTo = Math.min(cleanUpTo, withheldAfter);
                withheldAfter = Long.MAX_VALUE;
                idleAt = null;
            }
        }

        /** Runs off the loop. */
        private void scan(Published published, long serverHas, Findings findings) {
            findings.cleanUpTo = published.commitId();
            try (ChangeScan scan = published.changes(null, cleanUpTo, null)) {
                for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                    Record record = entry.evicted() || mayStay(entry) ? null : published.record(entry.key());
                    if (record != null && record.isVisible(false)) {
                        classify(entry, record, serverHas, findings);
                        if (StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS.isReachedBy(findings.evictable.size())) {
                            break;
                        }
                    }
                }
            }
        }

        /** A forbidden document can go once a server, or the peer that its version came from, has all that is here of it. */
        private void classify(ChangeEntry entry, Record record, long serverHas, Findings findings) {
            if (withheld.contains(entry)) {
                findings.withheldAfter = Math.min(findings.withheldAfter, entry.commit() - 1);
                return;
            }
            findings.cleanUpTo = Math.min(findings.cleanUpTo, entry.commit() - 1);
            if (entry.commit() <= serverHas) {
                findings.evictable.put(entry.key(), entry.commit());
                findings.attachments.addAll(References.of(record));
            }
        }

        private boolean mayStay(ChangeEntry entry) {
            DocumentKey key = entry.key();
            return permissions.mayRead(key.collection(), key.id())
                    || (entry.origin() == null
                            && entry.commit() > rulesSince
                            && permissions.mayWrite(key.collection(), key.id()));
        }

        private void evict(Findings findings) {
            if (findings.evictable.isEmpty()) {
                scheduleScan();
                return;
            }
            database.writer().submit(head -> evictUnchanged(head, findings.evictable), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    retry(cause);
                } else {
                    log.info(
                            "Evicted {} documents that this device is no longer permitted to hold",
                            findings.evictable.size());
                    findings.attachments.forEach(database.attachments()::discard);
                    scan();
                }
            });
        }

        private void retry(Throwable failure) {
            log.warn(
                    "Evicting documents that this device is no longer permitted to hold failed and will be retried: {}",
                    failure.getMessage());
            scheduleScan();
        }
    }

    /** Runs under the write lock. */
    private static Proposal evictUnchanged(Head head, SortedMap<DocumentKey, Long> commits) {
        Transaction transaction = head.transaction(WriteSettings.STANDARD);
        commits.forEach((key, commit) -> {
            Record record = head.record(key);
            if (record != null && record.commit() == commit) {
                transaction.evict(key.collection(), key.id());
            }
        });
        return transaction.seal();
    }
}
