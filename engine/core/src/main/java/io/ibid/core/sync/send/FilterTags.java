package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects changes of our filter toward the remote peer, that is, of our sync scopes, the peer's read rules and our
 * {@link RelayPolicy}. A <i>tag</i> is a number that stands for the filter of one collection. The peer stores the tags
 * with its resume token, because a token covers only the documents that passed the filter at that time. A tag cannot
 * show whether a filter became narrower or wider, so any change counts as wider. Loop only.
 */
final class FilterTags {
    /** The tag of a collection that a map of tags does not name. */
    private static final long UNRESTRICTED = 0;

    /** The bits of a tag that hold a hash. The others keep it positive, and apart from the tags with a meaning. */
    private static final long HASH_BITS = 0x3fff_ffff_ffff_fff8L;

    private final Access access;
    private final RemotePeer remote;

    /** Null unless the session follows sets. */
    private final @Nullable SetFilter sets;

    /** The permissions that the {@link #readRules} stand for. */
    private Permissions tagged;

    /**
     * The tags of the read rules for the collections that the remote peer has named, except those that it may read
     * whole.
     */
    private final SortedMap<String, Long> readRules = new TreeMap<>();

    /** The tags as the remote peer knows them. */
    private SortedMap<String, Long> announced = Message.NO_TAGS;

    /** The tags of the filter that has applied since the last check for opened collections. */
    private SortedMap<String, Long> applied;

    FilterTags(Access access, RemotePeer remote, @Nullable SetFilter sets) {
        this.access = access;
        this.remote = remote;
        this.sets = sets;
        this.tagged = remote.permissions();
        this.applied = current();
    }

    /**
     * Adds the read rules of a collection to the filter. Permissions deny every collection that they do not list, so
     * only the collections that the remote peer names can have tags, and those of which a document was withheld.
     *
     * @return whether the collection is new, and the remote peer may read nothing of it
     */
    boolean include(String collection) {
        long tag = readRulesTag(collection);
        if (tag == UNRESTRICTED || readRules.put(collection, tag) != null) {
            return false;
        }
        long max = 2 * SyncThreshold.SUBSCRIPTIONS.range().production();
        if (readRules.size() > max) {
            throw new ProtocolException(
                    FaultCode.LIMIT, "the session names more than " + max + " restricted collections");
        }
        return tag == Rules.TAG_NONE;
    }

    /** Returns the {@linkplain #include included} collections that have a tag. */
    Set<String> restricted() {
        return readRules.keySet();
    }

    private long readRulesTag(String collection) {
        return access.relayPolicy(remote).tag(collection, access.readTag(remote, collection));
    }

    /** Accepts the tags of a valid resume token. */
    void resume(SortedMap<String, Long> tags) {
        announced = tags.isEmpty() ? Message.NO_TAGS : new TreeMap<>(tags);
        applied = announced;
    }

    /**
     * Returns the collections that are in scope now, and were not at the last call or as far as the remote peer knows.
     */
    List<String> takeOpenedCollections() {
        SortedMap<String, Long> now = current();
        SortedSet<String> opened = outOfScope(applied);
        opened.addAll(outOfScope(announced));
        opened.removeAll(outOfScope(now));
        applied = now;
        return List.copyOf(opened);
    }

    /**
     * Returns the changed tags of the subscribed collections. The caller must send them, since they count as announced
     * from now on.
     */
    SortedMap<String, Long> takeChanges(Predicate<String> isSubscribed) {
        SortedMap<String, Long> now = current();
        if (now.isEmpty() && announced.isEmpty()) {
            return Message.NO_TAGS;
        }
        SortedMap<String, Long> changes = new TreeMap<>();
        for (String collection : differing(announced, now)) {
            // The outdated epoch of a cancelled subscription would cause a RESET in every later session.
            if (isSubscribed.test(collection) || (sets != null && tag(announced, collection) > Rules.TAG_NONE)) {
                changes.put(collection, tag(now, collection));
            }
        }
        announced = ResumeToken.merged(announced, changes);
        return changes;
    }

    /** Returns the collections whose read rules differ from those that the earlier tags stand for. */
    SortedSet<String> withOtherReadRules(SortedMap<String, Long> earlier) {
        earlier.keySet().forEach(this::include);
        SortedMap<String, Long> now = current();
        SortedSet<String> collections = differing(earlier, now);
        collections.removeAll(outOfScope(now));
        collections.removeAll(outOfScope(earlier));
        return collections;
    }

    /** Returns whether these collections (null: all) still have the earlier tags. */
    boolean areUnchanged(SortedMap<String, Long> earlier, @Nullable SortedSet<String> collections) {
        return changedSince(earlier).stream()
                .noneMatch(changed -> collections == null || collections.contains(changed));
    }

    /** Returns the collections that no longer have the earlier tags. */
    SortedSet<String> changedSince(SortedMap<String, Long> earlier) {
        earlier.keySet().forEach(this::include);
        return differing(earlier, current());
    }

    long tagOf(String collection) {
        return tag(current(), collection);
    }

    private SortedMap<String, Long> current() {
        if (readRules.isEmpty() && access.scopes().byCollection().isEmpty()) {
            return Message.NO_TAGS;
        }
        if (!tagged.equals(remote.permissions())) {
            tagged = remote.permissions();
            readRules.replaceAll((collection, earlier) -> readRulesTag(collection));
        }
        SortedMap<String, Long> tags = new TreeMap<>(readRules);
        if (sets != null) {
            for (Map.Entry<String, Long> rules : readRules.entrySet()) {
                long tag = rules.getValue();
                tags.put(rules.getKey(), tag == Rules.TAG_NONE ? tag : tag ^ (sets.tagOf(rules.getKey()) & HASH_BITS));
            }
        }
        for (String collection : access.scopes().byCollection().keySet()) {
            if (!access.isInScope(remote, collection)) {
                tags.put(collection, ResumeToken.TAG_OUT_OF_SCOPE);
            }
        }
        return tags.isEmpty() ? Message.NO_TAGS : tags;
    }

    private static long tag(SortedMap<String, Long> tags, String collection) {
        return tags.getOrDefault(collection, UNRESTRICTED);
    }

    private static SortedSet<String> differing(SortedMap<String, Long> earlier, SortedMap<String, Long> later) {
        SortedSet<String> collections = new TreeSet<>(later.keySet());
        collections.addAll(earlier.keySet());
        collections.removeIf(collection -> tag(earlier, collection) == tag(later, collection));
        return collections;
    }

    private static SortedSet<String> outOfScope(SortedMap<String, Long> tags) {
        SortedSet<String> collections = new TreeSet<>(tags.keySet());
        collections.removeIf(collection -> tag(tags, collection) != ResumeToken.TAG_OUT_OF_SCOPE);
        return collections;
    }
}
