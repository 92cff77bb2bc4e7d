package io.ibid.peer.discovery;

import static io.ibid.peer.threshold.DiscoveryThreshold.REMEMBERED_NEIGHBOURS;
import static io.ibid.peer.threshold.DiscoveryThreshold.REMEMBERED_NEIGHBOUR_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Remembers across restarts where the neighbours were last heard, and the port at which they know this peer. The file
 * is only a hint: if it is lost or damaged, discovery waits for multicast. Not thread-safe.
 */
public final class NeighbourFile {
    private static final Logger log = Logs.of(NeighbourFile.class);

    /** Times are rounded to this, so that a stable network causes one write an hour. */
    private static final long TIME_STEP_MS = 3_600_000;

    private record Entry(Neighbour neighbour, long syncGroup, long heardAtMs) {}

    private record Contents(int port, Set<String> hosts, List<Entry> entries) {}

    private final Path file;
    private final DataCipher cipher;
    private Contents contents;

    /** Reads the file, if there is one. */
    public NeighbourFile(Path file, DataCipher cipher) {
        this.cipher = cipher;
        this.file = file;
        this.contents = read(file, cipher);
    }

    /** Returns the port that was announced last, or 0 if none was. */
    public int port() {
        return contents.port();
    }

    /** Returns this device's IP addresses, apart from loopback, from the last time that it had any. */
    public Set<String> hosts() {
        return contents.hosts();
    }

    /**
     * Records this device's IP addresses, and drops the port if all of them have changed. No neighbour can then reach
     * the remembered port, and a stranger could recognize the device by it.
     *
     * @return whether the port was dropped
     */
    public boolean moveTo(Set<String> hosts) {
        if (hosts.isEmpty() || hosts.equals(contents.hosts())) {
            return false;
        }
        boolean hasMoved = !contents.hosts().isEmpty() && Collections.disjoint(hosts, contents.hosts());
        contents = new Contents(hasMoved ? 0 : contents.port(), hosts, contents.entries());
        write();
        return hasMoved;
    }

    public List<Neighbour> neighbours(long syncGroup) {
        return contents.entries().stream()
                .filter(entry -> entry.syncGroup() == syncGroup)
                .map(Entry::neighbour)
                .toList();
    }

    /**
     * Records the neighbours that are currently heard, and writes the file if its content changes.
     *
     * @param departed the peers that have moved to another sync group
     */
    public void update(int port, long syncGroup, List<Neighbour> heard, Set<PeerKey> departed, long wallMs) {
        long nowMs = wallMs - wallMs % TIME_STEP_MS;
        Map<PeerKey, Entry> entries = new HashMap<>();
        contents.entries().forEach(entry -> entries.put(entry.neighbour().peer(), entry));
        entries.keySet().removeAll(departed);
        heard.forEach(neighbour -> entries.put(neighbour.peer(), new Entry(neighbour, syncGroup, nowMs)));
        Set<Neighbour> heardNow = Set.copyOf(heard);
        // Among equal times, those that are heard now come first. A time in the future was written by a wrong clock.
        List<Entry> recent = entries.values().stream()
                .filter(entry -> !REMEMBERED_NEIGHBOUR_MS.isExceededBy(Math.abs(nowMs - entry.heardAtMs())))
                .sorted(Comparator.comparingLong((Entry entry) -> Math.abs(nowMs - entry.heardAtMs()))
                        .thenComparing(entry -> !heardNow.contains(entry.neighbour()))
                        .thenComparing(entry -> entry.neighbour().peer()))
                .toList();
        Contents updated = new Contents(
                port, contents.hosts(), List.copyOf(recent.subList(0, REMEMBERED_NEIGHBOURS.cap(recent.size()))));
        if (!updated.equals(contents)) {
            contents = updated;
            write();
        }
    }

    private void write() {
        Value.Struct json = Value.Struct.builder()
                .put("port", Value.of(contents.port()))
                .put(
                        "hosts",
                        new Value.Array(contents.hosts().stream()
                                .sorted()
                                .<Value>map(Value::of)
                                .toList()))
                .put(
                        "neighbours",
                        new Value.Array(contents.entries().stream()
                                .map(NeighbourFile::encode)
                                .toList()))
                .build();
        try {
            DurableDirectory.create(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            SealedFile.writeWhole(cipher, file, Json.write(json).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            log.warn("Cannot save the neighbours in {}; a restart will wait for multicast: {}", file, e.getMessage());
        }
    }

    private static Value encode(Entry entry) {
        List<Value> addresses = entry.neighbour().addresses().stream()
                .<Value>map(address -> Value.of(address.toString()))
                .toList();
        return Value.Struct.builder()
                .put("peer", Value.of(entry.neighbour().peer().toString()))
                .put("addresses", new Value.Array(addresses))
                .put("syncGroup", Value.of(entry.syncGroup()))
                .put("heardAt", Value.of(entry.heardAtMs()))
                .build();
    }

    private static Contents read(Path file, DataCipher cipher) {
        try {
            if (Json.parse(SealedFile.readWhole(cipher, file)) instanceof Value.Struct json
                    && json.get("port") instanceof Value.Int(long port)
                    && port == (port & 0xffff)
                    && json.get("neighbours") instanceof Value.Array(List<Value> entries)) {
                return new Contents(
                        (int) port,
                        hosts(json),
                        entries.stream().map(NeighbourFile::decode).toList());
            }
            throw new IllegalArgumentException("port or neighbours is missing or invalid");
        } catch (NoSuchFileException firstStart) {
            return new Contents(0, Set.of(), List.of());
        } catch (IOException | IbidException | IllegalArgumentException e) {
            log.warn("Cannot read the neighbours in {}; they will be discovered again: {}", file, e.getMessage());
            return new Contents(0, Set.of(), List.of());
        }
    }

    /** Reads the addresses. A file of release 0.2.0 has none. */
    private static Set<String> hosts(Value.Struct json) {
        return json.get("hosts") instanceof Value.Array(List<Value> hosts)
                ? hosts.stream().map(NeighbourFile::text).collect(Collectors.toSet())
                : Set.of();
    }

    private static Entry decode(Value value) {
        if (value instanceof Value.Struct entry
                && entry.get("addresses") instanceof Value.Array(List<Value> addresses)
                && !addresses.isEmpty()
                && entry.get("syncGroup") instanceof Value.Int(long syncGroup)
                && entry.get("heardAt") instanceof Value.Int(long heardAtMs)) {
            Neighbour neighbour = new Neighbour(
                    PeerKey.parse(text(entry.get("peer"))),
                    addresses.stream()
                            .map(address -> PeerAddress.parse(text(address)))
                            .toList());
            return new Entry(neighbour, syncGroup, heardAtMs);
        }
        throw new IllegalArgumentException("a neighbour lacks addresses, syncGroup or heardAt");
    }

    private static String text(Value value) {
        if (value instanceof Value.Text(String text)) {
            return text;
        }
        throw new IllegalArgumentException("a peer key or an address is not a string");
    }
}
