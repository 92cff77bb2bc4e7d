package io.ibid.server.undo;

import io.ibid.core.crdt.Mistake;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.UndoDecision;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.FirstArrivalTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.store.undo.SpanScan;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.http.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Previews, writes and reports the undo of the mistakes that an {@link UndoRun} has read. Confined to the run's thread. */
final class Undoing {
    /** How often a batch reads the archive again because a connector has just deleted one of its documents. */
    private static final int REREADS_MAX = 5;

    private final UndoRun run;
    private final OpenDatabase database;
    private final UndoRequest request;
    private final SpanSummary summary;
    private final MistakeTable mistakes;
    private final ConnectedTables tables;
    private final ErasedBlobs blobs;

    /** The last commit that the mistakes and the connectors' trail include. */
    private long scannedCommit;

    /** Whether the archive lacks a commit after the span, so that no scan gets further. */
    private boolean hasGap;

    private long erasedAttachments;

    Undoing(
            UndoRun run,
            OpenDatabase database,
            UndoRequest request,
            SpanSummary summary,
            ArchivedSpan span,
            MistakeTable mistakes,
            ConnectedTables tables) {
        this.run = run;
        this.database = database;
        this.request = request;
        this.summary = summary;
        this.mistakes = mistakes;
        this.tables = tables;
        this.blobs = new ErasedBlobs(mistakes, span, database.attachments());
        this.scannedCommit = span.commit();
    }

    Value.Struct run() {
        run.begin("confirming");
        tables.awaitOutcomeOfMistakes();
        long rejections = tables.rejections();
        tables.selected().forEach(collection -> forEachBatch(collection, this::addOvertakenUpdates));
        if (mistakes.hasRestartedCounter() || mayHaveTrail()) {
            scanLaterCommits();
        }
        UndoEffects preview = preview();
        String obstacle = tables.refusal();
        if (obstacle == null && erasedAttachments > 0 && request.erased() == null) {
            obstacle = "the server has erased the data of attachments that the mistake has removed. Give"
                    + " --erased-attachments omit to leave their fields out, or --erased-attachments restore to"
                    + " bring them back from the archive";
        }
        if (obstacle != null || !request.isApplied()) {
            return report(preview, obstacle, unaccepted(tables.waitingRepairs()));
        }
        UndoEffects effects =
                new UndoEffects(database.parameters().get(Catalogue.SCHEMA).collections());
        run.begin("writing");
        Stream.concat(tables.selected().stream(), unconnected().stream())
                .forEach(collection -> forEachBatch(collection, batch -> write(batch, effects)));
        run.onWrittenAll();
        requireAccepted(rejections);
        if (!tables.selected().isEmpty()) {
            run.removeRestoredRejections();
        }
        return report(effects, null, null);
    }

    private void addOvertakenUpdates(SortedMap<DocumentKey, Mistake> batch) {
        try (Published state = database.published()) {
            batch.forEach((key, mistake) -> tables.trail().addOvertakenUpdate(state.image(), key, mistake));
        }
    }

    private List<String> unconnected() {
        return mistakes.collections().stream().filter(name -> !tables.has(name)).toList();
    }

    /** Whether a connector may have continued a mistake after the span, or taken it back. */
    private boolean mayHaveTrail() {
        return count(
                        tables.mistaken(),
                        (key, mistake, stored) -> stored == null
                                || stored.commit() > scannedCommit
                                || (mistake.hasDeleted() && tables.trail().isParent(key.collection())))
                > 0;
    }

    private void scanLaterCommits() {
        try (ArchivedSpan later = run.openSpan(new RestorePoint.Commit(scannedCommit), RestorePoint.NEWEST)) {
            run.scan(later, mistakes, tables.trail(), origin -> false, (scan, commit) -> {});
            scannedCommit = later.commit();
        } catch (IbidException e) {
            if (e.code() != ErrorCode.VALIDATION || mistakes.hasRestartedCounter()) {
                throw e;
            }
            hasGap = true;
            tables.objectToGap(String.valueOf(e.getMessage()));
        }
    }

    private UndoEffects preview() {
        run.begin("comparing");
        UndoEffects preview =
                new UndoEffects(database.parameters().get(Catalogue.SCHEMA).collections());
        BiConsumer<String, Consumer<List<UndoDecision.Plan>>> planner =
                (collection, observer) -> forEachBatch(collection, batch -> {
                    List<UndoDecision.Plan> plans = new ArrayList<>();
                    erasedAttachments += plan(batch, plans::add).size();
                    plans.forEach(plan -> addEffect(preview, plan));
                    observer.accept(plans);
                });
        tables.rehearse(planner);
        tables.objections().keySet().forEach(preview::remove);
        unconnected().forEach(collection -> planner.accept(collection, plans -> {}));
        return preview;
    }

    /** A document does not count as undone while its row lacks the undo. */
    private void addEffect(UndoEffects effects, UndoDecision.Plan plan) {
        if (plan.outcome() != UndoDecision.Outcome.ALREADY_UNDONE
                || !tables.has(plan.key().collection())) {
            effects.add(plan);
        } else if (!tables.trail().lacksRejectedRepair(plan.key(), plan.stored())
                && !tables.hasWaitingRepair(plan.key())) {
            effects.add(
                    plan.result().exists()
                            ? plan
                            : new UndoDecision.Plan(
                                    plan.key(), UndoDecision.Outcome.DELETED, plan.stored(), plan.result(), null));
        }
    }

    private void forEachBatch(String collection, Consumer<SortedMap<DocumentKey, Mistake>> action) {
        for (SortedMap<DocumentKey, Mistake> batch = mistakes.batchAfter(collection, null);
                !batch.isEmpty();
                batch = mistakes.batchAfter(collection, batch.lastKey())) {
            action.accept(batch);
            run.advance(batch.size());
        }
    }

    private long count(List<String> collections, MistakeFilter filter) {
        AtomicLong count = new AtomicLong();
        collections.forEach(collection -> forEachBatch(collection, batch -> {
            try (Published state = database.published()) {
                batch.forEach((key, mistake) -> count.addAndGet(filter.test(key, mistake, state.record(key)) ? 1 : 0));
            }
        }));
        return count.get();
    }

    /** Plans a batch on the published state, and returns the erased blobs whose tokens it would restore. */
    private SortedSet<AttachmentId> plan(SortedMap<DocumentKey, Mistake> batch, Consumer<UndoDecision.Plan> observer) {
        SortedSet<AttachmentId> erased = new TreeSet<>();
        try (Published state = database.published()) {
            Predicate<Value.Struct> isRestorable = token -> {
                AttachmentId id = blobs.find(token, state.image().snapshot());
                if (id != null) {
                    erased.add(id);
                }
                return id == null || request.erased() != UndoRequest.Erased.OMIT;
            };
            batch.forEach(
                    (key, mistake) -> observer.accept(UndoDecision.plan(state.image(), key, mistake, isRestorable)));
        }
        return erased;
    }

    private void write(SortedMap<DocumentKey, Mistake> batch, UndoEffects effects) {
        String collection = batch.firstKey().collection();
        for (int rereads = 0; !tryWrite(batch, effects); rereads++) {
            if (rereads == REREADS_MAX) {
                throw Failure.conflict("documents of " + collection + " keep being deleted; repeat the undo")
                        .rejection();
            }
            scanLaterCommits();
            batch.replaceAll((key, outdated) -> Objects.requireNonNull(mistakes.get(key)));
            run.begin("writing");
        }
        // Waiting for each batch also keeps a large undo within the retention of the connector's feed.
        if (tables.has(collection) && !tables.awaitConfirmed(collection)) {
            throw Failure.conflict("PostgreSQL has not confirmed the undo of " + collection
                            + "; `ibid connectors show` has the cause")
                    .rejection();
        }
    }

    /** Returns false, and writes nothing, if a deletion since the last scan may be the removal of a husk. */
    private boolean tryWrite(SortedMap<DocumentKey, Mistake> batch, UndoEffects effects) {
        List<HeldBlob> restored = new ArrayList<>();
        List<UndoDecision.Plan> plans = new ArrayList<>();
        try {
            if (erasedAttachments > 0 && request.erased() == UndoRequest.Erased.RESTORE) {
                plan(batch, plan -> {}).forEach(id -> restored.add(blobs.restore(id)));
            }
            database.write("An undo", head -> {
                Snapshot state = head.newest().image().snapshot();
                Change change = UndoDecision.decide(head, batch, token -> blobs.find(token, state) == null, plans::add);
                return plans.stream().anyMatch(plan -> isJustDeleted(plan, batch)) ? Change.NOTHING : change;
            });
        } finally {
            restored.forEach(HeldBlob::close);
        }
        if (plans.stream().anyMatch(plan -> isJustDeleted(plan, batch))) {
            return false;
        }
        plans.forEach(plan -> addEffect(effects, plan));
        run.onWritten(effects.changed());
        return true;
    }

    private boolean isJustDeleted(UndoDecision.Plan plan, SortedMap<DocumentKey, Mistake> batch) {
        Record stored = plan.stored();
        return plan.outcome() == UndoDecision.Outcome.DELETED
                && !hasGap
                && !plan.result().exists()
                && stored != null
                && stored.commit() > scannedCommit
                && tables.has(plan.key().collection())
                && Objects.requireNonNull(batch.get(plan.key())).hasDeleted();
    }

    /** @param earlierRejections the connectors' count before the last scan */
    private void requireAccepted(long earlierRejections) {
        if (tables.selected().isEmpty()) {
            return;
        }
        run.begin("confirming");
        long waiting = tables.awaitWaitingRepairs();
        boolean hasNewRejections = tables.rejections() != earlierRejections;
        if (hasNewRejections) {
            scanLaterCommits();
        }
        String unaccepted = hasNewRejections && hasGap
                ? "PostgreSQL has rejected writes during the undo; look for its documents in connector_rejections"
                : unaccepted(waiting);
        if (unaccepted != null) {
            throw Failure.conflict(unaccepted).rejection();
        }
    }

    /** Describes the writes of this undo, or of an earlier run, that PostgreSQL lacks. Returns null if there are none. */
    private @Nullable String unaccepted(long waiting) {
        List<String> parts = new ArrayList<>();
        for (String collection : tables.selected()) {
            long rejected = count(
                    List.of(collection),
                    (key, mistake, stored) -> tables.trail().lacksRejectedRepair(key, stored));
            if (rejected > 0) {
                parts.add(rejected + " rejected in " + collection);
            }
        }
        if (waiting > 0) {
            parts.add(waiting + " waiting");
        }
        return parts.isEmpty()
                ? null
                : "PostgreSQL has not accepted all writes of the undo: " + String.join(", ", parts)
                        + ". connector_rejections lists them with their causes. Remove those, and run"
                        + " `ibid connectors retry` for the rejected ones, or recover the rows from PostgreSQL's own backup";
    }

    /** @param obstacle why the request cannot be applied as it is */
    Value.Struct report(UndoEffects effects, @Nullable String obstacle, @Nullable String unaccepted) {
        if (request.isApplied() && obstacle != null) {
            throw Failure.conflict("nothing was undone, because " + obstacle).rejection();
        }
        return Value.Struct.builder()
                .put("applied", Value.of(request.isApplied()))
                .put("span", summary.span())
                .put("commits", summary.commits(peerKeysByOrigin()))
                .put("collections", effects.collections())
                .put("changed", Value.of(effects.changed()))
                .put("examples", effects.examples())
                .put("erasedAttachments", Value.of(erasedAttachments))
                .put("obstacle", obstacle == null ? Value.NULL : Value.of(obstacle))
                .put("refused", texts(tables.objections().keySet()))
                .put("unselectedChildren", texts(tables.unselectedChildren(effects::hasRestored)))
                .put("memberships", texts(membershipCollections(effects)))
                .put("skippedMemberships", texts(summary.skippedMemberships()))
                .put("unaccepted", unaccepted == null ? Value.NULL : Value.of(unaccepted))
                .build();
    }

    private List<String> membershipCollections(UndoEffects effects) {
        try (Published state = database.published()) {
            return effects.changedCollections()
                    .filter(name -> FirstArrivalTable.isReadBySets(state.image(), name))
                    .toList();
        }
    }

    private interface MistakeFilter {
        boolean test(DocumentKey key, Mistake mistake, @Nullable Record stored);
    }

    private static Value texts(Collection<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    private Map<String, String> peerKeysByOrigin() {
        Map<String, String> keys = new HashMap<>();
        try (Published state = database.published()) {
            for (Acknowledgement peer : state.acknowledgements()) {
                if (!peer.isFormerServer()) {
                    keys.put(
                            SpanScan.originOf(peer.storeId()),
                            PeerKey.of(peer.peerKey()).toString());
                }
            }
        }
        return keys;
    }
}
