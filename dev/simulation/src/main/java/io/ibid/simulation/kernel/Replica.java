package io.ibid.simulation.kernel;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.InitialContent;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.MergeOutcome;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.store.image.Stub;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a single document. It calls the merge code and the {@link Stub} as a store does, and keeps the oracle's
 * records.
 */
final class Replica {

    static final String COLLECTION = "cars";
    static final DocumentId ID = DocumentId.of(Value.of("one"));

    final History history;
    final int number;
    final HybridClock clock;
    /** The error of this device's wall clock. */
    long skewMs;

    boolean hidesHusks;
    Document document = new Document();
    BitSet known = new BitSet();
    long commit;
    /** For each sender, the sender's commit up to which this replica has all changes. */
    final SortedMap<Integer, Long> tokens = new TreeMap<>();

    private final Author epochAuthor;
    private int opening;
    private Stub stub = Stub.NONE;

    /** The hidden copy of the evicted document, with the oracle's events of it. Null if no copy is kept. */
    private @Nullable Kept kept;

    private record Kept(Delta document, BitSet known) {}

    Replica(History history, int number) {
        this.history = history;
        this.number = number;
        this.epochAuthor = Author.derive(new byte[] {(byte) number}, new byte[16], 0);
        this.clock = new HybridClock(history.now, 0, HybridClock.HARD_BOUND_MS);
    }

    DocumentView shown() {
        return DocumentView.of(document.reading());
    }

    boolean visible() {
        return document.visible(hidesHusks);
    }

    // ---- local events

    /** Merges the kept copy back, so that the replica can write under the same actor. */
    private void resumeFromCopy() {
        if (kept != null
                && stub.ownHlc() != 0
                && document.merge(kept.document(), commit + 1).changed()) {
            commit++;
            known.or(kept.known());
            merged();
        }
        kept = null;
    }

    private Dot nextDot() {
        long tick = clock.tick(history.now + skewMs);
        Author author = stub.author(document.vv(), epochAuthor);
        return new Dot(HybridClock.timeFor(document.vv(), tick), author.actorFor(document.vv(), opening));
    }

    private void merged() {
        stub = stub.afterMerge(document::vv, epochAuthor);
        history.check(this);
    }

    /** Runs the statements in one transaction. A statement that finds no document does nothing. */
    void run(Statement... statements) {
        resumeFromCopy();
        Document before = document.copy();
        Edit edit = document.edit(nextDot());
        Event event = new Event(history.events.size(), edit.dot(), (BitSet) known.clone());
        for (Statement statement : statements) {
            run(statement, edit, event);
        }
        if (!edit.isEmpty()) {
            committed(before, edit, event);
        }
    }

    private void run(Statement statement, Edit edit, Event event) {
        boolean visible = visible();
        switch (statement) {
            case Statement.Insert(List<Statement.Write> writes) -> {
                edit.insert(hidesHusks);
                if (!visible) {
                    event.remove(new Event.Removal(null, null)); // an insert where nothing is shown starts afresh
                }
                event.write(SlotKey.EXIST, Value.NULL);
                writes.forEach(write -> write(write, edit, event));
                if (!visible) {
                    requireFresh(writes);
                }
            }
            case Statement.Update(List<Statement.Write> writes) -> {
                if (edit.update(hidesHusks) != visible) {
                    history.violation("an update does not find what is visible");
                }
                if (visible) {
                    writes.forEach(write -> write(write, edit, event));
                }
            }
            case Statement.Delete() -> {
                if (edit.delete(hidesHusks, Hint.of(shown().document())) != visible) {
                    history.violation("a delete does not find what is visible");
                }
                if (visible) {
                    event.remove(new Event.Removal(null, null));
                }
            }
        }
    }

    private void write(Statement.Write write, Edit edit, Event event) {
        switch (write) {
            case Statement.Set(Path path, Value value) -> {
                edit.set(path, value);
                event.write(new SlotKey(path, FieldType.REGISTER), value);
            }
            case Statement.SetMap(Path path) -> {
                edit.map(path);
                event.write(new SlotKey(path, FieldType.MAP), Value.NULL);
            }
            case Statement.SetAttachment(Path path, Value.Struct token) -> {
                edit.attachment(path, token);
                event.write(new SlotKey(path, FieldType.ATTACHMENT), token);
            }
            case Statement.Restart(Path path, long value) -> {
                edit.restart(path, value);
                event.restart(path, value, true);
            }
            case Statement.Increment(Path path, long amount) -> {
                edit.increment(path, amount);
                event.count(path, FieldType.COUNTER, Value.of(amount));
            }
            case Statement.PnIncrement(Path path, Value amount) -> {
                edit.pnIncrement(path, amount);
                event.count(path, FieldType.PN_COUNTER, amount);
            }
            case Statement.PnSet(Path path, Value number) -> {
                Field field = document.reading().field(path);
                Node seen = field == null ? null : field.variant(FieldType.PN_COUNTER);
                edit.pnSet(path, number);
                event.count(
                        path, FieldType.PN_COUNTER, seen == null ? number : Event.sum(number, negated(seen.value())));
            }
            case Statement.Fill(Path path, int count) -> {
                for (int i = 0; i < count; i++) {
                    write(new Statement.Set(path.child(String.valueOf((char) ('a' + i))), Value.of(i)), edit, event);
                }
            }
            case Statement.Unset(Path path, FieldType type) -> {
                edit.unset(path, type);
                event.remove(new Event.Removal(path, type));
            }
        }
    }

    private static Value negated(Value number) {
        return number instanceof Value.Int whole ? Value.of(-whole.value()) : Value.of(-((Value.Float) number).value());
    }

    /** Checks that an INSERT of an invisible document reads back exactly the fields that it wrote. */
    private void requireFresh(List<Statement.Write> writes) {
        Document alone = new Document();
        Edit edit = alone.edit(new Dot(1, epochAuthor.name()));
        writes.forEach(write -> write(write, edit, new Event(0, edit.dot(), new BitSet())));
        if (!shown().document().equals(DocumentView.of(alone.reading()).document())) {
            history.violation("an insert where nothing was shown reads back " + shown().document());
        }
    }

    private void committed(Document before, Edit edit, Event event) {
        commit++;
        stub = stub.afterWrite(before.vv(), edit.dot().actor(), epochAuthor);
        history.events.add(event);
        known.set(event.id);
        seal(before, edit.delta());
    }

    /** Inserts an INITIAL document. All replicas that insert the same content produce the same event. */
    void initial(int seed) {
        Document before = document.copy();
        Edit edit = document.edit(nextDot());
        InitialContent content = new InitialContent();
        history.seeds.get(seed).forEach(write -> {
            switch (write) {
                case Statement.Set(Path path, Value value) -> content.set(path, value);
                case Statement.Restart(Path path, long value) -> content.counter(path, value);
                default -> throw new AssertionError("no seed holds " + write);
            }
        });
        if (!edit.initial(COLLECTION, ID, content)) {
            return;
        }
        if (!before.isBlank()) {
            history.violation("an initial document was written over what is known: " + before);
        }
        int id = history.initialEvent(
                seed, new Dot(Edit.INITIAL_HLC, Actor.initial(COLLECTION, ID, content.canonicalBytes())));
        known.set(id);
        commit++;
        seal(before, edit.delta());
    }

    /** Commits the edit, and checks that merging its delta into the previous state produces the edited document. */
    private void seal(Document before, Delta delta) {
        document.stamp(commit);
        if (!before.applicable(delta)) {
            history.violation("a local change does not fit its own base");
        }
        before.merge(history.throughCodec(delta), commit);
        if (!Equality.everything(before, document)) {
            history.violation("a change makes " + before + " of what was edited to " + document);
        }
        history.check(this);
    }

    // ---- evictions, purges and merges

    void evict() {
        stub = stub.afterRemoval(document.vv(), epochAuthor, opening);
        // A store continues from a copy only in crowded documents. Odd replicas always do, so that histories have both
        // ways to
        // write after an eviction.
        if (number % 2 == 1
                && stub.ownHlc() != 0
                && stub.lastAuthor(epochAuthor).hasEvent(document.vv(), stub.ownHlc())) {
            kept = new Kept(document.extract(Known.NOTHING), known);
        }
        document = new Document();
        known = new BitSet();
        commit++;
        tokens.clear();
    }

    /** Purges the markers of removed fields, and restarts. */
    void reap(int keep) {
        opening++;
        document.reapTombs(Long.MAX_VALUE, keep);
        history.check(this);
    }

    /**
     * Merges all changes of the other replica. The deltas by version vector, by commit and in full must give the same
     * result.
     */
    void pull(Replica other) {
        if (other.document.isBlank()) {
            return;
        }
        List<Delta> offers = new ArrayList<>();
        offers.add(other.document.extract(new Known.ByVector(document.vv())));
        if (!document.applicable(offers.get(0))) {
            history.violation("the floor of a delta by vector fails");
        }
        if (tokens.containsKey(other.number)) {
            offers.add(other.document.extract(new Known.ByCommit(tokens.get(other.number))));
            if (!document.applicable(offers.get(1))) {
                history.violation("the floor of a delta since a valid token fails");
            }
        }
        offers.add(other.document.extract(Known.NOTHING));
        List<Document> results = new ArrayList<>();
        boolean isChanged = false;
        for (Delta offer : offers) {
            if (document.applicable(offer)) {
                Document result = document.copy();
                MergeOutcome outcome = result.merge(history.throughCodec(offer), commit + 1);
                isChanged |= outcome.changed();
                results.add(result);
                checkOutcome(other, result, outcome);
            }
        }
        Equality.State state = Equality.State.of(results.getFirst());
        if (results.stream()
                .skip(1)
                .anyMatch(result -> !Equality.State.of(result).equals(state))) {
            history.violation("deltas by vector, by commit and complete disagree");
        }
        commit += isChanged ? 1 : 0;
        document = results.get(history.random.nextInt(results.size()));
        known.or(other.known);
        tokens.put(other.number, other.commit);
        merged();
    }

    private void checkOutcome(Replica other, Document result, MergeOutcome outcome) {
        BitSet mine = (BitSet) known.clone();
        mine.andNot(other.known);
        BitSet theirs = (BitSet) other.known.clone();
        theirs.andNot(known);
        if (outcome.changed() == theirs.isEmpty() || outcome.receiverKnewMore() == mine.isEmpty()) {
            history.violation("a merge is wrong about who knew more: " + outcome);
        }
        if (outcome.equivocations() > 0) {
            history.violation("one dot names two cells");
        }
        if (theirs.isEmpty() && !Equality.everything(result, document)) {
            history.violation("nothing new, but the document changed");
        }
    }

    /**
     * Merges a delta that was made earlier, perhaps for another replica. If this replica is below the delta's floor, it
     * pulls from the sender instead.
     */
    void receive(History.Packet packet) {
        if (!document.applicable(packet.delta())) {
            history.rejections++;
            pull(packet.sender());
            return;
        }
        if (document.merge(packet.delta(), commit + 1).changed()) {
            commit++;
        }
        known.or(packet.known());
        merged();
    }
}
