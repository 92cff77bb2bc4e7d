package io.ibid.core.crdt;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The events that give counters their start values. All peers write the start of one path and epoch under the same
 * actor. So the later of two concurrent starts covers the earlier one, while the shares of both peers count. See
 * docs/internals/crdt.md. Stateless.
 */
public final class CounterStarts {
    private CounterStarts() {}

    /** Whether an event is a start, or the copy of a share that {@link HiddenStarts} has made. No store owns these. */
    public static boolean isShared(Dot event) {
        return event.actor().isInitial() && event.hlc() != Edit.INITIAL_HLC;
    }

    /** Whether a cell is a start value, which has no increments. */
    public static boolean isStart(Dot event, Cell cell) {
        return (cell instanceof Cell.Counter counter ? counter.base() != 0 : cell instanceof Cell.PnCounter)
                && isShared(event);
    }

    /** Returns the start value that the inserts of one epoch share. */
    public static long valueIn(@Nullable Slot counter, Dot epoch) {
        long sum = 0;
        for (int i = 0; counter != null && i < counter.size(); i++) {
            if (counter.cell(i) instanceof Cell.Counter cell
                    && cell.epoch().equals(epoch)
                    && isShared(counter.dot(i))) {
                sum += cell.base();
            }
        }
        return sum;
    }

    /** Returns by how much a merge has changed the start value of a counter that it has not restarted or removed. */
    public static long changeOfStart(Document before, Document after, SlotKey counter) {
        Dot epoch = Amendment.epochOf(after, counter);
        Slot old = before.slots.get(counter);
        Slot now = after.slots.get(counter);
        boolean bringsStart = now != null
                && Amendment.cellsOf(now).keySet().stream().anyMatch(dot -> isShared(dot) && !before.vv.covers(dot));
        return bringsStart && epoch.equals(Variants.newestEpoch(old)) ? valueIn(now, epoch) - valueIn(old, epoch) : 0;
    }

    /** Returns a vector without its {@linkplain #isShared shared} events. */
    public static VersionVector withoutShared(VersionVector events) {
        return events.filter(event -> !isShared(event));
    }

    /** Returns the first of a stored document's other events after a start, which is the INSERT that has written it. */
    public static @Nullable Dot insertOf(Dot start, Arrivals events) {
        for (int i = 0; i < events.size(); i++) {
            if (events.dot(i).compareTo(start) > 0 && !isShared(events.dot(i))) {
                return events.dot(i);
            }
        }
        return null;
    }

    /** Returns the epoch that all peers choose for an INSERT over this tombstone. */
    static Dot latestDeletion(Document document) {
        return document.reap.greatest();
    }

    static Actor actor(Path counter, Dot epoch) {
        ByteWriter identity = new ByteWriter();
        CellCodec.writePath(identity, counter);
        DotCodec.PLAIN.write(identity, epoch);
        return Actor.shared(identity.toByteArray());
    }

    /** One actor has cells in only one slot, so a PN counter gets another than the COUNTER at its path. */
    static Actor actor(SlotKey counter, Dot epoch) {
        Actor actor = actor(counter.path(), epoch);
        return counter.type() == FieldType.COUNTER ? actor : Actor.shared(actor.bytes());
    }

    /** Returns the dot of a start. The rest of its time is a hash of the value, because one dot must mean one cell. */
    static Dot dot(Actor actor, long milliseconds, Value value) {
        int hash = Long.hashCode(
                value instanceof Value.Float(double number)
                        ? ~Double.doubleToLongBits(number)
                        : ((Value.Int) value).value());
        return new Dot(HybridClock.at(milliseconds) | ((hash ^ (hash >>> 16)) & 0xffff), actor);
    }

    static Cell cell(SlotKey counter, Dot epoch, Value start) {
        return counter.type() == FieldType.COUNTER
                ? new Cell.Counter(epoch, ((Value.Int) start).value(), 0)
                : new Cell.PnCounter(start);
    }

    /** Whether a document has so many starts that only a write which needs one should add another. */
    static boolean isCrowded(VersionVector events) {
        return StoreThreshold.CROWDED_DOCUMENT_ACTORS.isReachedBy(
                events.filter(CounterStarts::isShared).size());
    }

    /** Whether a document can take another start. Half of the actors that every release accepts remain for its writers. */
    static boolean hasCapacity(Document document) {
        return !StoreThreshold.WARNED_DOCUMENT_ACTORS.isReachedBy(
                        2L * document.vv.filter(CounterStarts::isShared).size())
                && DocumentBounds.hasCapacity(document.vv.size() + 1, document.arrivals.size() + 1);
    }

    /**
     * Removes one cell of a counter by a shared event, which is a function of the cell's dot. So all peers remove it alike.
     * Returns false if the document cannot take that event.
     */
    static boolean discard(Document document, SlotKey key, Dot cell) {
        ByteWriter identity = new ByteWriter()
                .bytes(actor(key, Dot.ZERO).bytes())
                .bytes(cell.actor().bytes());
        Dot removal = new Dot(HybridClock.max(cell.hlc(), Edit.INITIAL_HLC + 1), Actor.shared(identity.toByteArray()));
        if (!hasCapacity(document) || !add(document, key, removal, Cell.TOMB)) {
            return false;
        }
        SortedMap<Dot, Cell> cells = Amendment.cellsOf(document.slots.get(key));
        cells.remove(cell);
        document.slots.put(key, Slot.of(cells));
        return true;
    }

    /** Adds the cell of a shared event in place of its actor's earlier one. Returns false if the event is covered. */
    static boolean add(Document document, SlotKey key, Dot event, Cell cell) {
        if (document.vv.covers(event)) {
            return false;
        }
        SortedMap<Dot, Cell> cells = Amendment.cellsOf(document.slots.get(key));
        cells.keySet().removeIf(earlier -> earlier.actor().equals(event.actor()));
        cells.put(event, cell);
        document.slots.put(key, Slot.of(cells));
        document.vv = document.vv.with(event);
        return true;
    }
}
