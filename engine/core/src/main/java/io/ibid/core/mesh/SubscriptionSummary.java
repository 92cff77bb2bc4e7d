package io.ibid.core.mesh;

import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * A peer's subscriptions, summarized in a few bytes of its presence record. A peer relays only the documents that it
 * subscribes to, so the connection rule needs this to tell which paths carry which documents. Immutable.
 *
 * @param topics in ascending order
 */
public record SubscriptionSummary(List<Topic> topics) {
    public static final SubscriptionSummary NONE = new SubscriptionSummary(List.of());

    private static final int TOPIC_BYTES = 2 * Integer.BYTES;

    public SubscriptionSummary {
        topics = List.copyOf(topics);
    }

    /**
     * Builds a summary without the topics that others include. If too many remain, it drops the filters' hashes first,
     * and then whole collections.
     */
    public static SubscriptionSummary of(Collection<Topic> all) {
        TreeSet<Topic> topics = new TreeSet<>(all);
        TreeSet<Integer> subscribed = new TreeSet<>();
        all.stream().filter(topic -> topic.filter() != Topic.NONE).forEach(topic -> subscribed.add(topic.collection()));
        topics.removeIf(topic -> topic.filter() == Topic.NONE
                ? subscribed.contains(topic.collection())
                : topic.filter() != Topic.ALL && topics.contains(topic.withFilter(Topic.ALL)));
        if (!TransportThreshold.SUMMARY_TOPICS.isExceededBy(topics.size())) {
            return new SubscriptionSummary(List.copyOf(topics));
        }
        return new SubscriptionSummary(topics.stream()
                .map(topic -> topic.isFiltered() ? topic.withFilter(Topic.SOME) : topic)
                .distinct()
                .limit(TransportThreshold.SUMMARY_TOPICS.value())
                .toList());
    }

    /** @throws io.ibid.core.value.MalformedException if the bytes are truncated or list too many topics */
    public static SubscriptionSummary read(ByteReader in) {
        List<Topic> topics = new ArrayList<>();
        for (int left = in.varint(TransportThreshold.SUMMARY_TOPICS.intValue()); left > 0; left--) {
            topics.add(new Topic(in.fixed32(), in.fixed32()));
        }
        Collections.sort(topics);
        return new SubscriptionSummary(topics);
    }

    public void write(ByteWriter out) {
        out.varint(topics.size());
        topics.forEach(topic -> out.fixed32(topic.collection()).fixed32(topic.filter()));
    }

    public int sizeBytes() {
        return 1 + topics.size() * TOPIC_BYTES;
    }

    /** Returns whether the peer subscribes to the collection, with or without a filter. */
    public boolean subscribesTo(String collection) {
        int hash = Topic.whole(collection).collection();
        return topics.stream().anyMatch(topic -> topic.collection() == hash && topic.filter() != Topic.NONE);
    }

    public boolean subscribesToAllOf(String collection) {
        return has(Topic.whole(collection));
    }

    /** Returns whether the peer is known to subscribe to every document of the topic, and so relays them all. */
    public boolean relays(Topic topic) {
        return has(topic.withFilter(Topic.ALL)) || (topic.isExact() && has(topic));
    }

    boolean has(Topic topic) {
        return Collections.binarySearch(topics, topic) >= 0;
    }
}
