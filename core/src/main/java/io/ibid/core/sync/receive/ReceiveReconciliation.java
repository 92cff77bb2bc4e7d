package io.ibid.core.sync.receive;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.ItemSet;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.Reconciliation;
import io.ibid.core.sync.shared.Selection;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.Reconciling;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The receiver's part in finding out what it lacks of a query without a token. Each step only if the one before fails: nothing here, so all is to
 * come; a fingerprint of all that is here, which costs twenty bytes where both have the same; ranges of it; and in the end the names of what is
 * missing. One query at a time; walks run off the loop. Loop only.
 */
final class ReceiveReconciliation {
    private static final int BYTES_PER_WANTED = 9;
    private static final int BYTES_PER_ACTOR = 26;
    /** Who has so many times more than the supplier lets it send all rather than walk over its own documents. */
    private static final int OWN_PER_THEIRS_MAX = 8;

    private final SyncHost host;
    private final SessionContext session;
    private final LocalSubscriptions queries;
    private final SessionKey key;
    private final Barrier stocktaking;
    private final Queue<Long> waiting = new ArrayDeque<>(1);
    private @Nullable Run run;
    private long theirDocuments;
    private int stocktakingsAwaited;
    /** Collections of which the supplier has forgotten deletions; null: maybe of all. */
    private @Nullable Set<String> forgetful = Collections.emptySet();

    /** Complete queries that are compared again, and what follows when the last one was. */
    private Set<Long> compared = Collections.emptySet();

    private Runnable whenCompared = () -> {};

    /** Collections whose {@link UnselectedCopies} were named since the last daily comparison began: once for all their queries. */
    private Set<String> copiesNamed = Collections.emptySet();

    /** By collection: where the next comparison continues with the copies that the last one had no room for. */
    private Map<String, Long> copiesLeft = Collections.emptyMap();

    private boolean closed;

    /** One query under way. */
    private static final class Run {
        final long query;
        final Selection selection;
        /** What is selected here, until it is known whether it must be put in order. */
        ItemSet.@Nullable Builder items;

        @Nullable
        Reconciliation reconciliation;

        /** Null when there are none to name. */
        @Nullable
        UnselectedCopies copies;

        int messages;

        Run(long query, Selection selection) {
            this.query = query;
            this.selection = selection;
        }
    }

    ReceiveReconciliation(
            SyncHost host, SessionContext session, LocalSubscriptions queries, SessionKey key, Barrier stocktaking) {
        this.host = host;
        this.session = session;
        this.queries = queries;
        this.key = key;
        this.stocktaking = stocktaking;
    }

    /**
     * The supplier may have forgotten deletions since it and we knew of each other's documents. It shall be offered what only we have, so that
     * whoever still knows better can tell.
     *
     * @param collections of which it has; none: maybe of all
     */
    void offerSurplus(List<String> collections) {
        if (collections.isEmpty()) {
            forgetful = null;
        } else if (forgetful != null) {
            Set<String> more = new TreeSet<>(forgetful);
            more.addAll(collections);
            forgetful = more;
        }
    }

    /** The first reconciliation of a query makes the offer. Anti-entropy would only repeat it, with documents that the sender has declined. */
    private boolean offersSurplus(long query, Selection selection) {
        if (compared.contains(query)) {
            return false;
        }
        Set<String> some = forgetful;

        return queries.wasParked(query)
                || some == null
                || selection.collections().stream().anyMatch(name -> some.contains(name));
    }

    /** The supplier begins these queries from nothing. */
    void open(Message.ResumeOk ok) {
        ok.queries().stream().filter(queries::has).forEach(waiting::add);
        theirDocuments = ok.documents();
        if (ok.queries().stream().anyMatch(this::canBeLeft)) {
            stocktakingsAwaited++;
            stocktaking.whenExact(() -> {
                stocktakingsAwaited--;
                next();
            });
        }
        next();
    }

    private boolean canBeLeft(long id) {
        SubscriptionQuery query = queries.has(id) ? queries.query(id) : null;
        return query != null && !query.isUnfiltered();
    }

    /** Compares these complete queries once more. They go on meanwhile, CUTs included. */
    void compare(List<Long> complete, Runnable then) {
        compared = new TreeSet<>(complete);
        whenCompared = then;
        copiesNamed = Collections.emptySet();
        waiting.addAll(complete);
        next();
    }

    /** Whether one of the queries is under way and not complete: nothing is complete then that it belongs to. */
    boolean isOpen(Collection<Long> some) {
        return (run != null && isBeginning(run.query, some))
                || waiting.stream().anyMatch(query -> isBeginning(query, some));
    }

    private boolean isBeginning(long query, Collection<Long> some) {
        return some.contains(query) && !compared.contains(query);
    }

    /** Whether nothing is under way at all. */
    boolean isIdle() {
        return run == null && waiting.isEmpty();
    }

    /** The set of queries has changed. */
    void revised() {
        waiting.removeIf(query -> !queries.has(query));
        compared.stream().filter(query -> !queries.has(query)).toList().forEach(this::settled);
        if (run != null && !queries.has(run.query)) {
            run = null;
            next();
        }
    }

    private void next() {
        while (run == null && stocktakingsAwaited == 0 && !waiting.isEmpty()) {
            long query = waiting.remove();
            if (queries.has(query)) {
                begin(query, queries.query(query));
            }
        }
    }

    private void begin(long query, @Nullable SubscriptionQuery selects) {
        Published published = host.published();
        Selection selection = Selection.of(selects, published);
        long own = selection.documents(published);
        boolean isMuch =
                SyncThreshold.RECONCILIATION_SURPLUS_DOCUMENTS.isExceededBy(own - OWN_PER_THEIRS_MAX * theirDocuments);
        if (own == 0 || (isMuch && !offersSurplus(query, selection) && !compared.contains(query))) {
            published.close();
            session.send(new Message.Recon(query, new Reconciling.Open(Fingerprint.EMPTY)));
            settled(query);
            return;
        }
        Run begun = new Run(query, selection);
        run = begun;
        long commit = published.commitId();
        UnselectedCopies copies = copiesToName(query, selection);
        Runnable scan = () -> {
            begun.items = selection.items(published, key.hash(), any -> true);
            begun.copies = copies != null && copies.exist(published) ? copies : null;
        };
        key.walks(selection, commit);
        host.env().offload().run(scan, failure -> {
            key.walked(selection, commit, begun.items == null ? null : begun.items.fingerprint());
            walked(begun, published, failure, () -> open(begun));
        });
    }

    /** In the daily comparison, and after a lost resume token, which starts the day anew. */
    private @Nullable UnselectedCopies copiesToName(long query, Selection selection) {
        SubscriptionQuery selects = selection.query();
        if (selects == null
                || !selection.isFiltered()
                || copiesNamed.contains(selects.collection())
                || !(compared.contains(query) || offersSurplus(query, selection))) {
            return null;
        }
        String collection = selects.collection();
        copiesNamed = new TreeSet<>(copiesNamed);
        copiesNamed.add(collection);
        copiesLeft = new TreeMap<>(copiesLeft);
        Long from = copiesLeft.remove(collection);
        return new UnselectedCopies(collection, queries.on(collection), from == null ? Long.MIN_VALUE : from);
    }

    /** Whether the last comparison had no room to name all {@link UnselectedCopies}. */
    boolean hasCopiesLeft() {
        return copiesLeft.keySet().stream()
                .anyMatch(collection -> !queries.on(collection).isEmpty());
    }

    private void open(Run begun) {
        ItemSet.Builder items = begun.items;
        if (items == null) {
            giveUp(begun, new Reconciling.Open(Fingerprint.EMPTY));
            return;
        }
        Fingerprint own = items.fingerprint();
        if (begun.copies != null) {
            // Documents can be named only after the fingerprints have differed.
            own = new Fingerprint(own.count() + 1, own.high(), own.low() + 1);
        }
        say(begun, new Reconciling.Open(own));
        if (own.count() == 0) {
            end();
        }
    }

    void on(Message.Recon message) {
        Run now = run;
        if (now == null || now.query != message.query()) {
            if (!queries.wasEver(message.query())) {
                throw new ProtocolException("RECON of query " + message.query() + ", which was not opened");
            }
            return; // cancelled while the answer was on its way
        }
        if (now.items == null && now.reconciliation == null) {
            throw new ProtocolException("RECON of query " + message.query() + " out of turn");
        }
        switch (message.step()) {
            case Reconciling.Equal equal -> end();
            case Reconciling.Declined declined -> {
                offerAll(now, () -> {});
                end();
            }
            case Reconciling.Ranges(List<Range> ranges) -> answer(now, ranges);
            case Reconciling.Open open -> throw new AssertionError(open);
            case Reconciling.Want want -> throw new AssertionError(want);
            case Reconciling.Replies replies -> throw new AssertionError(replies);
            case Reconciling.Plain plain -> throw new AssertionError(plain);
        }
    }

    private void answer(Run now, List<Range> ranges) {
        Reconciliation known = now.reconciliation;
        ItemSet.Builder items = now.items;
        if (known != null) {
            answer(now, known, ranges);
        } else if (items != null) {
            now.items = null; // whatever comes before the answer is out of turn
            Reconciliation[] made = new Reconciliation[1];
            walk(now, host.published(), () -> made[0] = new Reconciliation(items.build(), true), () -> {
                now.reconciliation = made[0];
                answer(now, made[0], ranges);
            });
        }
    }

    private void answer(Run now, Reconciliation reconciliation, List<Range> ranges) {
        List<Range> answer;
        try {
            answer = reconciliation.answer(ranges);
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("RECON with " + e.getMessage());
        }
        now.messages++;
        boolean isTooMuch = SyncThreshold.RECONCILIATION_WANTED.isExceededBy(
                        reconciliation.wanted().size())
                || SyncThreshold.RECONCILIATION_ROUNDS.isExceededBy(now.messages);
        if (answer.isEmpty() || isTooMuch) {
            want(now, reconciliation, answer.isEmpty());
        } else {
            say(now, new Reconciling.Replies(answer));
        }
    }

    /**
     * Names what is missing. And what a condition selects in our version only: the supplier may have a later one that has left the query, and then
     * sends it.
     *
     * <p>When the differences are too many to name, or not all known, a new query is sent whole, and the sender then asks what is held here.
     * A sender cannot do that for a complete query, so anti-entropy repairs as many documents as it may name, and more on the next day.
     */
    private void want(Run now, Reconciliation reconciliation, boolean isExhaustive) {
        now.reconciliation = null;
        SortedSet<Long> surplus = new TreeSet<>(reconciliation.surplus());
        surplus.removeAll(reconciliation.wanted());
        SortedSet<Long> departed = now.selection.isFiltered() ? surplus : Collections.emptySortedSet();
        boolean namesAll = isExhaustive
                && !SyncThreshold.RECONCILIATION_WANTED.isExceededBy(
                        reconciliation.wanted().size() + departed.size());
        if (!namesAll && !compared.contains(now.query)) {
            giveUp(now, new Reconciling.Plain());
            return;
        }
        TreeMap<Long, VersionVector> vectors = toName(reconciliation.wanted(), departed);
        Published published = host.published();
        walk(
                now,
                published,
                () -> now.selection.forEach(
                        published,
                        key.hash(),
                        (record, hash) -> vectors.computeIfPresent(hash, (same, none) -> record.vv())),
                () -> offerSome(now, surplus, whileRunning(now, () -> nameWithCopies(now, vectors))));
    }

    /** Ends the comparison with a step that asks for everything. */
    private void giveUp(Run now, Reconciling step) {
        offerAll(now, whileRunning(now, () -> {
            say(now, step);
            end();
        }));
    }

    /** Without a finished comparison, any document here may be one that the sender has purged. */
    private void offerAll(Run now, Runnable then) {
        if (offersSurplus(now.query, now.selection)) {
            new SurplusOffer(host, session, now.selection, now.selection::selects, then).offerNextPage();
        } else {
            then.run();
        }
    }

    private void offerSome(Run now, SortedSet<Long> surplus, Runnable then) {
        if (offersSurplus(now.query, now.selection) && !surplus.isEmpty()) {
            ItemHash hash = key.hash();
            new SurplusOffer(host, session, now.selection, record -> surplus.contains(hash.hash(record.key())), then)
                    .offerNextPage();
        } else {
            then.run();
        }
    }

    /** The query may be cancelled while its documents are offered. */
    private Runnable whileRunning(Run now, Runnable step) {
        return () -> {
            if (run == now) {
                step.run();
            }
        };
    }

    private void nameWithCopies(Run now, TreeMap<Long, VersionVector> vectors) {
        UnselectedCopies copies = now.copies;
        if (copies == null) {
            name(now, vectors);
            end();
            return;
        }
        long room = SyncThreshold.RECONCILIATION_WANTED.value() - vectors.size();
        Published published = host.published();
        UnselectedCopies.Page[] page = new UnselectedCopies.Page[1];
        walk(now, published, () -> page[0] = copies.page(published, key.hash(), room), () -> {
            vectors.putAll(page[0].vectors());
            if (page[0].nextHash() != Long.MIN_VALUE) {
                copiesLeft.put(copies.collection(), page[0].nextHash());
            }
            name(now, vectors);
            end();
        });
    }

    /** As many hashes as may be named. The departed ones start at a random place, since those that the sender simply lacks come up every day. */
    private TreeMap<Long, VersionVector> toName(SortedSet<Long> missing, SortedSet<Long> departed) {
        long max = SyncThreshold.RECONCILIATION_WANTED.value();
        long start = missing.size() + departed.size() > max
                ? host.env().randomness().below(Long.MAX_VALUE) << 1
                : Long.MIN_VALUE;
        TreeMap<Long, VersionVector> vectors = new TreeMap<>();
        Stream.of(missing, departed.tailSet(start), departed.headSet(start))
                .flatMap(Collection::stream)
                .limit(max)
                .forEach(hash -> vectors.put(hash, VersionVector.EMPTY));
        return vectors;
    }

    private void name(Run now, TreeMap<Long, VersionVector> vectors) {
        List<Reconciling.Wanted> part = new ArrayList<>();
        int bytes = 0;
        for (var entry : vectors.entrySet()) {
            part.add(new Reconciling.Wanted(entry.getKey(), entry.getValue()));
            bytes += BYTES_PER_WANTED + BYTES_PER_ACTOR * entry.getValue().size();
            if (SyncThreshold.LIST_ITEMS.isReachedBy(part.size()) || SyncThreshold.LIST_BYTES.isExceededBy(bytes)) {
                say(now, new Reconciling.Want(part, false));
                part = new ArrayList<>();
                bytes = 0;
            }
        }
        say(now, new Reconciling.Want(part, true));
    }

    private void walk(Run walked, Published published, Runnable work, Runnable then) {
        host.env().offload().run(work, failure -> walked(walked, published, failure, then));
    }

    private void walked(Run walked, Published published, @Nullable Throwable failure, Runnable then) {
        published.close();
        if (!closed && run == walked) {
            session.event(() -> {
                if (failure == null) {
                    then.run();
                } else {
                    session.fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                }
            });
        }
    }

    private void say(Run now, Reconciling step) {
        session.send(new Message.Recon(now.query, step));
    }

    private void end() {
        long query = run == null ? -1 : run.query;
        run = null;
        settled(query);
        next();
    }

    private void settled(long query) {
        if (compared.remove(query) && compared.isEmpty()) {
            whenCompared.run();
        }
    }

    void close() {
        closed = true;
    }
}
