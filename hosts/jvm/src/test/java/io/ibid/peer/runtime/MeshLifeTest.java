package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * The workload of a simulation run, on real sockets and disks. Peers subscribe to everything, to the documents of one
 * tenant, or to nothing. They write, delete and evict, withhold their changes for a while, disconnect, close and
 * reopen. The peers that subscribe to everything connect the mesh, because only they relay all documents.
 */
@Tag("slow")
class MeshLifeTest {
    private static final long SEED =
            Long.getLong("ibid.seed", Boolean.getBoolean("ibid.long") ? new SplittableRandom().nextLong() : 1);
    private static final int TENANTS = 3;
    private static final int DOCUMENTS_OF_TENANT = 8;

    private final Logger log = (Logger) LoggerFactory.getLogger("io.ibid.core.sync");
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<MeshMember> mesh = new ArrayList<>();
    /** The peers that subscribe to everything. */
    private final List<MeshMember> core = new ArrayList<>();
    /** Documents that no peer deletes or evicts. */
    private final List<String> lasting = new ArrayList<>();

    @TempDir
    private Path folder;

    /** Each peer logs a warning about the remote peers from which its scope withholds documents. */
    @BeforeEach
    void silenceLogs() {
        log.setLevel(Level.ERROR);
    }

    @AfterEach
    void close() {
        mesh.forEach(MeshMember::close);
        log.setLevel(null);
    }

    @Test
    @Tag("long")
    void each_of_twenty_peers_ends_with_exactly_what_it_wants() {
        live(20, 250);
    }

    @Test
    @Tag("long")
    void each_of_fifty_peers_ends_with_exactly_what_it_wants() {
        live(50, 10_000);
    }

    private void live(int size, int steps) {
        for (int i = 0; i < size; i++) {
            join("peer-" + i, i % 10);
        }
        for (int step = 0; step < steps; step++) {
            happen(step, mesh.get(random.nextInt(size)));
        }
        for (MeshMember member : mesh) {
            if (!member.isOpen()) {
                open(member);
            }
            member.keep(false);
            member.silence(false);
        }
        awaitPeace();
        assertThat(core.getFirst().rows("SELECT _id FROM c"))
                .as("nothing that was acknowledged is lost, seed %s", SEED)
                .containsAll(lasting);
    }

    /**
     * Of ten peers, six subscribe to everything, three to one tenant, and one subscribes to nothing and writes
     * documents of its own.
     */
    private void join(String name, int role) {
        boolean isCore = role < 6;
        List<MeshMember> remotePeers = new ArrayList<>();
        if (!core.isEmpty()) {
            remotePeers.add(core.getLast());
            remotePeers.add(core.get(random.nextInt(core.size())));
        }
        String prefix = isCore ? "" : role < 9 ? "t" + role % TENANTS + "-" : name + "-";
        MeshMember member = new MeshMember(name, folder.resolve(name), prefix, role < 9, remotePeers);
        mesh.add(member);
        if (isCore) {
            core.add(member);
        }
        open(member);
        member.execute("INSERT INTO diary DOCUMENTS ({'_id': '" + name + "'})");
    }

    private void open(MeshMember member) {
        member.open();
        mesh.forEach(MeshMember::call);
    }

    private void happen(int step, MeshMember member) {
        if (!member.isOpen()) {
            open(member);
            return;
        }
        String prefix = member.prefix().isEmpty() ? "t" + random.nextInt(TENANTS) + "-" : member.prefix();
        String id = prefix + random.nextInt(DOCUMENTS_OF_TENANT);
        int choice = random.nextInt(100);
        if (choice < 40) {
            member.execute("INSERT INTO c DOCUMENTS ({'_id': '" + id + "', 'step': " + step + ", 'by': '" + member
                    + "'}) ON ID CONFLICT DO UPDATE");
        } else if (choice < 55) {
            member.execute("UPDATE c SET last.step = " + step + " WHERE _id LIKE '" + prefix + "%'");
        } else if (choice < 70) {
            member.execute("INSERT INTO c DOCUMENTS ({'_id': '" + prefix + "lasting-" + step + "'})");
            lasting.add(row(prefix + "lasting-" + step));
        } else if (choice < 80) {
            member.execute("DELETE FROM c WHERE _id = '" + id + "'");
        } else if (choice < 86 && member.isSubscriber()) {
            member.execute("EVICT FROM c WHERE _id = '" + id + "'");
        } else if (choice < 91) {
            member.keep(!member.isSecretive());
        } else if (choice < 96) {
            member.silence(!member.isSilent());
        } else {
            member.close();
        }
    }

    /** Fifty peers need about seven minutes of processor time to merge their versions. */
    private void awaitPeace() {
        Wait.explained(() -> "these members lack what they want; seed " + SEED)
                .everyMs(5_000)
                .atMost(Duration.ofMinutes(30))
                .untilValue(
                        () -> mesh.stream()
                                .filter(member -> !isContent(member))
                                .map(MeshMember::toString)
                                .toList(),
                        List::isEmpty);
    }

    /**
     * Returns whether the member shows the same versions of its documents as the others, and only its own part of the
     * private collection.
     */
    private boolean isContent(MeshMember member) {
        MeshMember other = core.get(member == core.getFirst() ? 1 : 0);
        return member.rows("SELECT * FROM c ORDER BY _id")
                        .equals(other.rows("SELECT * FROM c WHERE _id LIKE '" + member.prefix() + "%' ORDER BY _id"))
                && member.rows("SELECT _id FROM diary").equals(List.of(row(member.toString())));
    }

    private static String row(String id) {
        return "{\"_id\":\"" + id + "\"}";
    }
}
