package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Document;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.subscription.DocumentFinder;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Responds to HELD, with which a sender asks which documents of a collection we hold. The sender asks between two
 * units, one request at a time. We respond to ASK with a filter of the documents that it concerns. If the sender has fewer
 * candidates than that, we request their LIST instead, and respond with the hits. Loop only.
 */
final class HeldResponder {
    private sealed interface Phase extends CheckedPhase<Phase> {
        record Idle() implements Phase {}

        /** An ASK or a LIST waits for {@link ReceiveContext#barrier}. */
        record AwaitingBarrier() implements Phase {}

        /** The request waits until the staged changes are written to the scratch storage. */
        record AwaitingFlush(Message.Held request, HeldStep.Question question) implements Phase {}

        record Scanning() implements Phase {}

        /** We have responded to this ASK with LIST_PLEASE. */
        record AwaitingList(String collection, HeldStep.Question question) implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case AwaitingBarrier barrier -> this instanceof Idle || this instanceof AwaitingList;
                case AwaitingFlush flush -> this instanceof AwaitingBarrier;
                case Scanning scanning -> this instanceof AwaitingFlush;
                case AwaitingList list -> this instanceof Scanning;
                case Idle idle -> this instanceof Scanning;
            };
        }
    }

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final ReusableSegments reusable;

    private Phase phase = new Phase.Idle();

    HeldResponder(ReceiveContext context, ReceiveLanes lanes, LocalSubscriptions queries, ReusableSegments reusable) {
        this.context = context;
        this.lanes = lanes;
        this.queries = queries;
        this.reusable = reusable;
    }

    /** Returns whether a request is open. No CUT is legal meanwhile. */
    boolean isBusy() {
        return !(phase instanceof Phase.Idle);
    }

    void on(Message.Held next) {
        HeldStep.Question question = questionOf(next);
        phase = phase.transitionTo(new Phase.AwaitingBarrier(), this);
        context.barrier(() -> {
            phase = phase.transitionTo(new Phase.AwaitingFlush(next, question), this);
            scanIfReady();
        });
    }

    /** Returns the question that the request asks, or to which its list belongs. */
    private HeldStep.Question questionOf(Message.Held request) {
        if (request.step() instanceof HeldStep.Question question) {
            if (isBusy()) {
                throw new ProtocolException("HELD before the previous request was answered");
            }
            return question;
        }
        if (request.step() instanceof HeldStep.Listing(List<Long> hashes)
                && phase instanceof Phase.AwaitingList(String collection, HeldStep.Question question)
                && collection.equals(request.collection())
                && question.candidates() == hashes.size()) {
            return question;
        }
        throw new ProtocolException("HELD with a list that was not requested");
    }

    /** Starts the scan for an open request once all staged changes can be read. */
    void scanIfReady() {
        if (!(phase instanceof Phase.AwaitingFlush(Message.Held open, HeldStep.Question question))) {
            return;
        }
        List<Segment> staged = lanes.sealAll();
        if (!Segment.areFlushed(staged)) {
            return;
        }
        phase = phase.transitionTo(new Phase.Scanning(), this);

        String collection = open.collection();
        Published snapshot = context.published();
        HeldDocuments held = new HeldDocuments(
                collection,
                question,
                new SubscriptionMatcher(
                        question instanceof HeldStep.AskOfQueries named
                                ? queries.on(collection, named.queries())
                                : queries.on(collection)),
                context.comparable(),
                snapshot,
                staged,
                SessionKey.heldHash(),
                reusable.isOffered());
        context.scan(snapshot, () -> held.respondTo(open.step()), response -> {
            boolean needsList = response instanceof HeldStep.ListRequest;
            phase = phase.transitionTo(
                    needsList ? new Phase.AwaitingList(collection, question) : new Phase.Idle(), this);
            context.session().send(new Message.Held(collection, response));
        });
    }

    @Override
    public String toString() {
        return "held=" + phase.name();
    }

    /**
     * The documents that we hold of a collection: those that one of the question's queries selects in our own version,
     * or may select once the staged changes are applied. Any other document stays as it is or concerns another lane, so
     * the sender need not know of it. Scanned once, off the loop.
     */
    private record HeldDocuments(
            String collection,
            HeldStep.Question question,
            SubscriptionMatcher queries,
            Permitted mayName,
            Published snapshot,
            List<Segment> staged,
            ItemHash hash,
            boolean isResumed) {

        HeldStep respondTo(HeldStep request) {
            return switch (request) {
                case HeldStep.Question asked -> filterOrListRequest(asked.filterItemsMax());
                case HeldStep.Listing(List<Long> candidates) -> hits(candidates);
                default -> throw new AssertionError("not a request: " + request);
            };
        }

        private HeldStep filterOrListRequest(int max) {
            Set<Long> held = new TreeSet<>();
            scanWhile(document -> !held.add(document) || held.size() <= max);
            if (held.size() > max) {
                return new HeldStep.ListRequest();
            }
            int size = isResumed ? steadySize(held.size()) : held.size();
            long[] hashes =
                    Arrays.copyOf(held.stream().mapToLong(Long::longValue).toArray(), size);
            return new HeldStep.Filter(HashFilter.of(hashes, size));
        }

        /**
         * Rounds the size of a resumed transfer's filter up, in steps of at most a quarter. A filter of another size
         * has other false positives, and the sender's runs would then differ from the staged ones.
         */
        private static int steadySize(int members) {
            int step = Math.max(1, Integer.highestOneBit(members) / 4);
            return Math.min(Math.ceilDiv(members, step) * step, SyncThreshold.HELD_FILTER_ITEMS.intValue());
        }

        /** Returns the indexes of the candidates that we hold, ascending. */
        private HeldStep hits(List<Long> candidates) {
            SortedMap<Long, List<Integer>> unseen = new TreeMap<>();
            for (int i = 0; i < candidates.size(); i++) {
                unseen.computeIfAbsent(candidates.get(i), same -> new ArrayList<>())
                        .add(i);
            }
            List<Integer> hits = new ArrayList<>();
            scanWhile(document -> {
                hits.addAll(Objects.requireNonNullElse(unseen.remove(document), List.of()));
                return !unseen.isEmpty();
            });
            hits.sort(null);
            return new HeldStep.Hits(hits);
        }

        /** Passes the hash of each document to the visitor, until that returns false. */
        private void scanWhile(LongPredicate visitor) {
            List<SubscriptionQuery> all = queries.queries();
            boolean selectsAll = all.stream().anyMatch(SubscriptionQuery::isUnfiltered);
            // All queries together select most of the collection, so a scan is cheaper than their statements.
            List<SubscriptionQuery> narrowing = question instanceof HeldStep.AskOfQueries ? all : List.of();
            Predicate<Record> visitIfSelected =
                    record -> !(selectsAll || isSelected(record)) || visitor.test(hash.hash(record.key()));
            if (!all.isEmpty()
                    && !new DocumentFinder(snapshot, collection, mayName, narrowing).scanWhile(visitIfSelected)) {
                return;
            }
            for (Segment segment : staged) {
                Segment.Scan scan = segment.scan();
                for (IncomingUnit.Staged entry = scan.next(); entry != null; entry = scan.next()) {
                    if (entry.key().collection().equals(collection)
                            && (question instanceof HeldStep.Ask || selectsAll || mayBeSelected(entry))
                            && !visitor.test(hash.hash(entry.key()))) {
                        return;
                    }
                }
            }
        }

        private boolean isSelected(Record record) {
            return !record.isTombstone() && queries.matches(record.row());
        }

        /** Returns whether a query selects the document once the entry is merged, or the entry builds on another one. */
        private boolean mayBeSelected(IncomingUnit.Staged entry) {
            Record own = snapshot.record(entry.key());
            Document merged = own == null ? new Document() : own.document().copy();
            if (!merged.applicable(entry.delta())) {
                return true;
            }
            merged.merge(entry.delta(), snapshot.commitId() + 1);
            return isSelected(Record.of(entry.key(), merged));
        }
    }
}
