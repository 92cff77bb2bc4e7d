package io.ibid.peer.discovery;

import static io.ibid.peer.discovery.NeighbourTableTest.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NeighbourFileTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    @TempDir
    Path folder;

    private Path path() {
        return folder.resolve("info/neighbours.json");
    }

    private static Neighbour neighbour(int number) {
        return new Neighbour(
                peer(number), List.of(new PeerAddress("10.0.0." + number, 4040), new PeerAddress("fe80::1%eth0", 1)));
    }

    private void hear(long hour, Neighbour... heard) {
        new NeighbourFile(path(), DataCipher.NONE).update(4000, 7, List.of(heard), Set.of(), hour * HOUR_MS);
    }

    private List<Neighbour> remembered() {
        return new NeighbourFile(path(), DataCipher.NONE).neighbours(7);
    }

    @Test
    void the_port_and_the_neighbours_of_a_group_survive_a_restart() {
        Neighbour moved = new Neighbour(peer(1), List.of(new PeerAddress("10.0.1.1", 4041)));
        hear(1, neighbour(1), neighbour(2), neighbour(3));
        new NeighbourFile(path(), DataCipher.NONE).update(4001, 7, List.of(moved), Set.of(peer(3)), HOUR_MS);

        assertThat(remembered()).containsExactly(moved, neighbour(2));
        assertThat(new NeighbourFile(path(), DataCipher.NONE).port()).isEqualTo(4001);
        assertThat(new NeighbourFile(path(), DataCipher.NONE).neighbours(0)).isEmpty();
    }

    @Test
    void the_neighbours_heard_longest_ago_are_dropped() {
        hear(
                1,
                IntStream.rangeClosed(1, 40)
                        .mapToObj(NeighbourFileTest::neighbour)
                        .toArray(Neighbour[]::new));
        hear(1, neighbour(99));
        assertThat(remembered()).hasSize(32).contains(neighbour(99));

        hear(2, neighbour(50));
        hear(2 + 7 * 24);
        assertThat(remembered()).containsExactly(neighbour(50));
    }

    @Test
    void hearing_the_same_neighbours_writes_nothing() throws IOException {
        NeighbourFile file = new NeighbourFile(path(), DataCipher.NONE);
        file.update(4000, 7, List.of(neighbour(1), neighbour(2)), Set.of(), HOUR_MS);
        Files.delete(path());
        file.update(4000, 7, List.of(neighbour(2), neighbour(1)), Set.of(), 2 * HOUR_MS - 1);
        assertThat(path()).doesNotExist();
    }

    @Test
    void a_damaged_file_is_replaced() throws IOException {
        hear(1, neighbour(1));
        String whole = Files.readString(path());
        for (String damaged : List.of(
                "",
                "[]",
                whole.substring(0, whole.length() / 2),
                whole.replace("4000", "70000"),
                whole.replace(":4040", ""),
                whole.replace("\"pk", "\"xx"),
                whole.replaceAll("\\[\"10.*?\"]", "[]"))) {
            Files.writeString(path(), damaged);
            assertThat(remembered()).as(damaged).isEmpty();
        }
        hear(1, neighbour(2));
        assertThat(remembered()).containsExactly(neighbour(2));
    }

    @Test
    void the_port_is_dropped_when_no_address_has_stayed() {
        Path path = folder.resolve("moving.json");
        NeighbourFile file = new NeighbourFile(path, DataCipher.NONE);
        file.update(4040, 0, List.of(), Set.of(), 0);
        assertThat(file.moveTo(Set.of("10.0.0.1", "10.1.0.1"))).isFalse();
        assertThat(file.moveTo(Set.of("10.0.0.1"))).isFalse();
        assertThat(file.moveTo(Set.of())).isFalse();
        NeighbourFile restarted = new NeighbourFile(path, DataCipher.NONE);
        assertThat(restarted.port()).isEqualTo(4040);
        assertThat(restarted.moveTo(Set.of("10.2.0.1"))).isTrue();
        assertThat(restarted.port()).isZero();
    }

    /** Release 0.2.0 has stored no hosts. */
    @Test
    void the_file_keeps_its_bytes_with_and_without_hosts() throws IOException {
        String stored = """
                {"hosts":["10.0.0.9","10.1.0.9"],"neighbours":[{"addresses":["10.0.0.1:4040","[fe80::1%eth0]:1"],"heardAt":3600000,\
                "peer":"pkAAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","syncGroup":7}],"port":4000}""";
        Set<String> hosts = Set.of("10.0.0.9", "10.1.0.9");
        Files.createDirectories(path().getParent());
        Files.writeString(path(), stored.replaceFirst("\"hosts\":.*?],", ""));

        assertThat(new NeighbourFile(path(), DataCipher.NONE).moveTo(hosts)).isFalse();

        assertThat(path()).hasContent(stored);
        assertThat(new NeighbourFile(path(), DataCipher.NONE).hosts()).isEqualTo(hosts);
        assertThat(remembered()).containsExactly(neighbour(1));
    }
}
