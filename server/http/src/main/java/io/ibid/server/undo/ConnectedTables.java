package io.ibid.server.undo;

import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.decision.UndoDecision;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.undo.ConnectorTrail;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.store.undo.ParentLink;
import io.ibid.core.value.Value;
import io.ibid.server.feed.ConnectorUndo;
import io.ibid.server.feed.ConnectorUndo.Objection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connectors as one undo sees them: their objections, and the waits for their confirmations. Confined to one thread. */
final class ConnectedTables {
    private static final Objection BEHIND = new Objection(
            "PostgreSQL has not confirmed the earlier writes of its connector",
            "Repeat the undo when `ibid connectors show` has fewer pending events.",
            false);

    private final List<ConnectorUndo> connectors;
    private final UndoRequest request;
    private final MistakeTable mistakes;
    private final UndoRun.Patience patience;
    private final ConnectorTrail trail;
    private final List<ParentLink> references = new ArrayList<>();

    /** Parents precede their children. */
    private final Map<String, ConnectorUndo> byCollection = new LinkedHashMap<>();

    private final SortedMap<String, Objection> objections = new TreeMap<>();

    ConnectedTables(
            List<ConnectorUndo> all,
            UndoRequest request,
            Snapshot beforeSpan,
            MistakeTable mistakes,
            UndoRun.Patience patience) {
        this.connectors = all.stream()
                .filter(connector -> connector.collections().stream().anyMatch(request::selectsCollection))
                .toList();
        this.request = request;
        this.mistakes = mistakes;
        this.patience = patience;
        for (ConnectorUndo connector : connectors) {
            references.addAll(connector.prepare(beforeSpan));
            connector.collections().forEach(collection -> byCollection.put(collection, connector));
        }
        this.trail = new ConnectorTrail(mistakes, byCollection.keySet(), references, connectors);
    }

    ConnectorTrail trail() {
        return trail;
    }

    boolean has(String collection) {
        return byCollection.containsKey(collection);
    }

    /** Returns the connected collections with a mistake, parents first. They include parents that are not selected. */
    List<String> mistaken() {
        return byCollection.keySet().stream()
                .filter(mistakes.collections()::contains)
                .toList();
    }

    /** Returns the connected collections to undo, parents first. */
    List<String> selected() {
        return mistaken().stream().filter(request::selectsCollection).toList();
    }

    /** Returns the collections that the request leaves out, although a deletion in these parents cascades to them. */
    List<String> unselectedChildren(Predicate<String> parents) {
        return references.stream()
                .filter(reference -> reference.cascades() && parents.test(reference.parent()))
                .map(ParentLink::child)
                .filter(child -> !request.selectsCollection(child))
                .distinct()
                .toList();
    }

    boolean hasWaitingRepair(DocumentKey key) {
        return Objects.requireNonNull(byCollection.get(key.collection())).waitingWrites(key).stream()
                .anyMatch(ConnectorTrail::isRepair);
    }

    SortedMap<String, Objection> objections() {
        return objections;
    }

    /** Waits until PostgreSQL has judged the mistakes, and objects to the collections for which that fails. */
    void awaitOutcomeOfMistakes() {
        for (ConnectorUndo connector : connectors) {
            List<String> own = mistaken().stream()
                    .filter(connector.collections()::contains)
                    .toList();
            awaitZero(() -> own.stream().filter(connector::isRereading).count());
            List<String> served = own.stream()
                    .filter(collection -> connector.outage(collection) == null)
                    .toList();
            boolean isConfirmed = served.isEmpty() || awaitConfirmed(served.getFirst());
            for (String collection : own) {
                Objection outage = connector.outage(collection);
                if (request.selectsCollection(collection)
                        && (outage != null || !isConfirmed || !served.contains(collection))) {
                    objections.put(collection, outage == null ? BEHIND : outage);
                }
            }
        }
    }

    /** Returns false if the collection's connector stalls before it has confirmed the writes so far. */
    boolean awaitConfirmed(String collection) {
        ConnectorUndo connector = Objects.requireNonNull(byCollection.get(collection));
        long last = connector.lastSequence();
        return awaitZero(() -> Math.max(0, last - connector.confirmedSequence())) == 0;
    }

    /** Returns the number of repairs that still wait when no further one passes. */
    long awaitWaitingRepairs() {
        return awaitZero(this::waitingRepairs);
    }

    long waitingRepairs() {
        return connectors.stream()
                .mapToLong(connector -> connector.waitingRepairs(
                        key -> request.selectsCollection(key.collection()) && mistakes.get(key) != null))
                .sum();
    }

    private long awaitZero(LongSupplier remaining) {
        long left = remaining.getAsLong();
        for (int idleRounds = 0; left > 0 && patience.await(idleRounds); ) {
            long before = left;
            left = remaining.getAsLong();
            idleRounds = left < before ? 0 : idleRounds + 1;
        }
        return left;
    }

    long rejections() {
        return connectors.stream().mapToLong(ConnectorUndo::rejections).sum();
    }

    /**
     * Rehearses the repairs of the selected collections, and notes the objections.
     *
     * @param planner passes on the plans of a collection, batch by batch
     */
    void rehearse(BiConsumer<String, Consumer<List<UndoDecision.Plan>>> planner) {
        for (ConnectorUndo connector : connectors) {
            try (ConnectorUndo.Rehearsal rehearsal = connector.rehearse(request.forced())) {
                for (String collection : selected()) {
                    Objection known = objections.get(collection);
                    if (connector.collections().contains(collection) && (known == null || known.isForceable())) {
                        planner.accept(collection, plans -> rehearse(rehearsal, plans));
                    }
                }
                rehearsal
                        .finish()
                        .forEach((collection, objection) -> objections.merge(collection, objection, Objection::and));
            }
        }
    }

    private void rehearse(ConnectorUndo.Rehearsal rehearsal, List<UndoDecision.Plan> plans) {
        List<ConnectorEvent> repairs = new ArrayList<>();
        boolean refersToReusedKey = false;
        for (UndoDecision.Plan plan : plans) {
            if (plan.write() != null && plan.result().exists()) {
                Record stored = plan.stored();
                Value.Struct before =
                        stored != null && stored.isVisible(true) ? stored.row().document() : null;
                Value.Struct after = plan.result()
                        .reading()
                        .root()
                        .value()
                        .with("_id", plan.key().id().value());
                repairs.add(new ConnectorEvent(
                        Long.MAX_VALUE, plan.key(), before, after, false, ConnectorEvent.Origin.STORE, List.of()));
                refersToReusedKey |= trail.refersToReusedKey(plan.key().collection(), after);
            }
        }
        if (!repairs.isEmpty()) {
            rehearsal.add(repairs, refersToReusedKey);
        }
    }

    /** Notes that the archive cannot tell what the connectors have done since the span. */
    void objectToGap(String cause) {
        Objection gap = new Objection(
                "its cascades and rejections are unknown, since " + cause,
                "Recover the rows from PostgreSQL's own backup.",
                true);
        selected().stream()
                .filter(collection -> !request.forced().contains(collection))
                .forEach(collection -> objections.merge(collection, gap, Objection::and));
    }

    /** Describes the objections, or returns null if there are none. */
    @Nullable
    String refusal() {
        if (objections.isEmpty()) {
            return null;
        }
        List<String> sentences = new ArrayList<>(List.of("the undo would not be right in PostgreSQL."));
        objections.forEach((collection, objection) ->
                sentences.add(collection + ": " + objection.reason() + ". " + objection.remedy()
                        + (objection.isForceable() ? " Or accept that with --force " + collection + "." : "")));
        List<String> others = mistakes.collections().stream()
                .filter(collection -> request.selectsCollection(collection) && !objections.containsKey(collection))
                .toList();
        if (!others.isEmpty()) {
            sentences.add(
                    "To undo only the other collections, give --collection " + String.join(" --collection ", others));
        }
        return String.join("\n", sentences);
    }
}
