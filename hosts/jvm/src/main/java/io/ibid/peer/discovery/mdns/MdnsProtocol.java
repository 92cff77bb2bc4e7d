package io.ibid.peer.discovery.mdns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this peer's service on one interface, and browses for those of others, without sockets or a clock. Times
 * are monotonic. Not thread-safe.
 */
final class MdnsProtocol {
    private final ServiceRecords records;
    private final Consumer<MdnsMessage.TextRecord> onAnnounced;
    private final ServiceCache cache = new ServiceCache();
    private final UnresolvedServices unresolved = new UnresolvedServices();
    private final MdnsSchedule schedule;
    private boolean hearsItself;

    /** @param onAnnounced receives the announcements and goodbyes of other services */
    MdnsProtocol(ServiceRecords records, long nowMs, Random random, Consumer<MdnsMessage.TextRecord> onAnnounced) {
        this.records = records;
        this.onAnnounced = onAnnounced;
        this.schedule = new MdnsSchedule(nowMs, random, cache::firstOverdueAtMs);
    }

    boolean hearsItself() {
        return hearsItself;
    }

    long nextEventMs() {
        return Math.min(schedule.nextEventMs(), unresolved.nextQueryMs());
    }

    /** Returns the packets that must be multicast now. */
    List<byte[]> takeDue(long nowMs) throws IOException {
        List<byte[]> packets = new ArrayList<>();
        if (cache.expire(nowMs)) {
            schedule.onServiceExpired();
        }
        if (schedule.takeQuery(nowMs)) {
            packets.add(records.query(cache.knownAnswers(nowMs)));
            if (!cache.isFresh(records.name(), nowMs)) {
                schedule.requestAnnouncement(nowMs);
            }
        }
        if (schedule.takeAnnouncement(nowMs)) {
            packets.add(records.announcement());
            cache.update(records.name(), ServiceRecords.TTL_MS, nowMs);
        }
        List<DnsMessage.Question> questions = unresolved.takeDue(nowMs);
        if (!questions.isEmpty()) {
            packets.add(DnsWriter.encode(DnsMessage.query(questions, List.of())));
        }
        return packets;
    }

    void onSendFailed() {
        schedule.onSendFailed();
    }

    /**
     * Returns the response for an ordinary DNS client, if the packet is the query of one.
     *
     * @param isOnLink whether the source is on this interface's network
     * @throws IOException if the packet is malformed
     */
    byte @Nullable [] onPacket(byte[] packet, InetSocketAddress source, boolean isOnLink, long nowMs)
            throws IOException {
        MdnsMessage message = MdnsMessage.parse(packet, records.name());
        if (message == null) {
            return null;
        }
        if (source.getPort() != MdnsSocket.PORT) { // RFC 6762, sections 6 and 6.7
            boolean responds = message.dns().isQuery()
                    && isOnLink
                    && records.answersUnknown(message)
                    && schedule.takeUnicastResponse(nowMs);
            return responds ? records.unicastResponse(message) : null;
        }
        if (message.dns().isQuery()) {
            onQuery(message, nowMs);
        } else {
            onResponse(message, nowMs);
        }
        return null;
    }

    private void onQuery(MdnsMessage query, long nowMs) {
        // A known answer that is newer than our last announcement stems from a forgery.
        if (cache.isFresh(records.name(), nowMs) ? records.answersUnknown(query) : records.answers(query)) {
            schedule.requestAnnouncement(nowMs);
        }
        // This query replaces ours, unless its known answers suppress a service that we need to hear from (RFC 6762,
        // section 7.3).
        if (query.asksForAllPeers() && query.knownServices().stream().allMatch(name -> cache.isFresh(name, nowMs))) {
            schedule.onQueryHeard(nowMs);
        }
    }

    private void onResponse(MdnsMessage response, long nowMs) {
        Set<String> resolved = new HashSet<>();
        for (MdnsMessage.TextRecord record : response.textRecords()) {
            resolved.add(record.name());
            onTextRecord(record, nowMs);
        }
        for (String name : response.withdrawnServices()) {
            onTextRecord(new MdnsMessage.TextRecord(name, Map.of(), 0), nowMs);
        }
        long queryAtMs = nowMs + schedule.jitterMs(); // the response to another peer's query may come first
        for (String name : response.announcedServices()) {
            if (!resolved.contains(name) && !name.equals(records.name()) && !cache.isFresh(name, nowMs)) {
                unresolved.add(name, queryAtMs);
            }
        }
    }

    private void onTextRecord(MdnsMessage.TextRecord record, long nowMs) {
        if (!record.name().equals(records.name())) {
            unresolved.remove(record.name());
            schedule.onResponseHeard();
            if (cache.update(record.name(), record.ttlMs(), nowMs)) {
                schedule.onServiceAppeared(nowMs);
            }
            onAnnounced.accept(record);
        } else if (record.ttlMs() > 0) {
            hearsItself = true;
        } else { // another host has withdrawn this peer's service (RFC 6762, section 6.6)
            schedule.requestAnnouncement(nowMs);
        }
    }
}
