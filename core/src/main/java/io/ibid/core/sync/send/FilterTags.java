package io.ibid.core.sync.send;

import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.wire.Message;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A supplier's memory of its filter for one partner, kept by the partner: per collection a number that stands for the rules by which
 * documents were let through, 0 (left out) for no restriction. A resume token promises everything that passed the filter, so when the
 * filter was another one then, the collection is gone through again from its beginning. A number cannot tell whether a filter got narrower
 * or wider, so any difference counts as wider. Loop only.
 */
final class FilterTags {
    /** Nothing of the collection is sent. */
    private static final long SHUT = 1;

    private final Access access;
    private final RemotePeer partner;
    /** What the partner knows. */
    private SortedMap<String, Long> told = Message.NO_TAGS;
    /** What documents have been held against since the filter was last looked at. */
    private SortedMap<String, Long> inForce = Message.NO_TAGS;

    FilterTags(Access access, RemotePeer partner) {
        this.access = access;
        this.partner = partner;
        inForce = tags();
    }

    /** What the partner brings back from the session before. */
    void resume(SortedMap<String, Long> tags) {
        told = tags.isEmpty() ? Message.NO_TAGS : new TreeMap<>(tags);
        inForce = told;
    }

    /** Looks at the filter again: the collections of which something is sent now, and nothing was. */
    SortedSet<String> opened() {
        SortedMap<String, Long> now = tags();
        SortedSet<String> opened = shut(inForce);
        opened.addAll(shut(told));
        opened.removeAll(shut(now));
        inForce = now;
        return opened;
    }

    private static SortedSet<String> shut(SortedMap<String, Long> tags) {
        SortedSet<String> collections = new TreeSet<>(tags.keySet());
        collections.removeIf(name -> tags.getOrDefault(name, 0L) != SHUT);
        return collections;
    }

    /** The collections of which the partner may read something else than when it was given these tags. */
    SortedSet<String> ruledOtherwise(SortedMap<String, Long> then) {
        SortedMap<String, Long> now = tags();
        SortedSet<String> collections = new TreeSet<>(now.keySet());
        collections.addAll(then.keySet());
        collections.removeAll(shut(now));
        collections.removeAll(shut(then));
        collections.removeIf(name -> now.getOrDefault(name, 0L).equals(then.getOrDefault(name, 0L)));
        return collections;
    }

    /**
     * Whether the filter of these collections is what it was.
     *
     * @param collections null: all
     */
    boolean areStill(SortedMap<String, Long> then, @Nullable SortedSet<String> collections) {
        SortedMap<String, Long> now = tags();
        SortedSet<String> names = new TreeSet<>(now.keySet());
        names.addAll(then.keySet());
        return names.stream()
                .filter(name -> collections == null || collections.contains(name))
                .allMatch(name -> now.getOrDefault(name, 0L).equals(then.getOrDefault(name, 0L)));
    }

    /** The tag that the collection has now. */
    long now(String collection) {
        return tags().getOrDefault(collection, 0L);
    }

    /** The tags as they are now. */
    private SortedMap<String, Long> tags() {
        SortedMap<String, Long> tags = new TreeMap<>(access.readRules(partner));
        for (String collection : access.scopedCollections()) {
            if (!access.isInScope(partner, collection)) {
                tags.put(collection, SHUT);
            }
        }
        return tags.isEmpty() ? Message.NO_TAGS : tags;
    }

    /**
     * What has to go with the next message; from then on the partner knows it.
     *
     * @param interest the collections that concern the partner
     */
    SortedMap<String, Long> tell(Predicate<String> interest) {
        SortedMap<String, Long> now = tags();
        SortedSet<String> collections = new TreeSet<>(now.keySet());
        collections.addAll(told.keySet());
        SortedMap<String, Long> changes = new TreeMap<>();
        for (String collection : collections) {
            long tag = now.getOrDefault(collection, 0L);
            if (interest.test(collection) && tag != told.getOrDefault(collection, 0L)) {
                changes.put(collection, tag);
            }
        }
        told = ResumeToken.merged(told, changes);
        return changes;
    }
}
