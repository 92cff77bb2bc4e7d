package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.query.SetCondition;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a sender's filter that depends on sets, in a session that follows them. A server filters by what its device
 * may read, and the device by what it may write itself. Loop only.
 */
public abstract sealed class SetFilter permits SetsPublisher, OwnWriteFilter {
    final ServedSets sets;

    SetFilter(Permissions initial) {
        this.sets = new ServedSets(initial);
    }

    /** The documents of one collection that these rules cover because of these values. */
    record Search(List<SetCondition> rules, SetMembers values) {}

    /**
     * How to find and send the documents of a {@link ServedSets.Shift}.
     *
     * @param searches by collection; together they find at least the documents that get an item
     * @param itemFor returns null for a document that need not be sent. Any thread
     */
    record Plan(SortedMap<String, List<Search>> searches, Function<DocumentKey, SendQueue.@Nullable Item> itemFor) {
        Plan(Function<DocumentKey, SendQueue.@Nullable Item> itemFor) {
            this(new TreeMap<>(), itemFor);
        }

        void search(String collection, Rules rules, SetMembers values) {
            List<SetCondition> deciding = rules.dependingOn(values, collection);
            if (!deciding.isEmpty()) {
                searches.computeIfAbsent(collection, name -> new ArrayList<>()).add(new Search(deciding, values));
            }
        }
    }

    /** @param collections those that the lane carries, and that have a tag */
    abstract Plan plan(ServedSets.Shift shift, List<String> collections);

    /** Returns what the served values add to the collection's tag; 0 if its filter does not depend on them. */
    abstract long tagOf(String collection);

    /** See {@link ServedSets#widen}. */
    ServedSets.Shift widen() {
        return sets.widen();
    }

    /** Sends what the remote peer must know before the lanes continue. Returns false if the link must drain first. */
    boolean announce() {
        return true;
    }

    /** Returns whether nothing is left to announce or to widen. */
    boolean isSettled() {
        return !sets.hasShifted();
    }
}
