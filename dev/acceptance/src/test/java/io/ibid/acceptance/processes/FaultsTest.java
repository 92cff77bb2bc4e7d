package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Chain.Role;
import io.ibid.core.value.Value;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Links, disks and clocks fail while all peers write. Acknowledged writes survive, and all peers converge afterwards.
 */
@Tag("slow")
class FaultsTest {
    private static final long SEED = Long.getLong("ibid.seed", new SplittableRandom().nextLong());
    private static final String THINGS = "things";
    private static final String TURNS = "turns";
    /** Longer than a link may be silent. */
    private static final long FROZEN_MS = 14_000;

    /**
     * The longest pause between two writes. Faults last for seconds, in which writers at full speed would starve other
     * tests of CPU.
     */
    private static final long PAUSE_MS_MAX = Boolean.getBoolean("ibid.long") ? 6 : 80;

    private final SplittableRandom random = new SplittableRandom(SEED);

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void links_that_are_slow_and_break_all_the_time_lose_nothing() throws Exception {
        whileAllWrite(chain -> {
            chain.cables().forEach(cable -> cable.delay(10));
            for (int i = 0; i < 12; i++) {
                SlowCable cable = chain.cables().get(random.nextInt(2));
                Thread.sleep(random.nextInt(100, 400));
                cable.cut();
                Thread.sleep(random.nextInt(1, 200));
                cable.reconnect();
            }
            chain.cables().forEach(cable -> cable.delay(0));
        });
    }

    @Test
    @Tag("long")
    void a_relay_resumes_after_a_pause_that_outlasts_the_keepalive_timeout() throws Exception {
        whileAllWrite(chain -> frozen(chain, FROZEN_MS));
    }

    @Test
    @Tag("long")
    void a_relay_resumes_after_a_pause_of_a_minute() throws Exception {
        whileAllWrite(chain -> frozen(chain, 60_000));
    }

    private static void frozen(Chain chain, long ms) throws Exception {
        Child relay = chain.member(Role.MIDDLE);
        Thread.sleep(500); // all have begun
        relay.freeze();
        Thread.sleep(ms);
        relay.thaw();
    }

    @Test
    @Tag("long")
    void the_last_writer_wins_although_a_clock_jumps_by_days() throws Exception {
        WrongClock clock = new WrongClock(folder);
        whileAllWrite(new Chain(folder, List.of(THINGS, TURNS), clock), chain -> {
            chain.endpoint(Role.MIDDLE).require("INSERT INTO turns DOCUMENTS ({'_id': 'turn', 'n': 0})");
            chain.awaitAgreement(TURNS);
            int turn = 0;
            for (int daysAhead : new int[] {1, 0, 2}) {
                clock.jumpTo(Duration.ofDays(daysAhead));
                for (Role author : List.of(Role.MIDDLE, Role.END)) {
                    turn++;
                    chain.endpoint(author).require("UPDATE turns SET n = " + turn + " WHERE _id = 'turn'");
                    assertThat(chain.awaitAgreement(TURNS).counter())
                            .as("what all see after the turn of %s, %s days ahead", author, daysAhead)
                            .isEqualTo(turn);
                }
                assertThat(daysAhead(chain.endpoint(Role.MIDDLE)))
                        .as("the process goes by this clock")
                        .isEqualTo(daysAhead);
            }
        });
    }

    private static long daysAhead(Endpoint endpoint) throws IOException {
        Value.Struct row = endpoint.require("SELECT times.start AS now FROM system:active_requests")
                .items()
                .getFirst();
        Instant now = Instant.parse(((Value.Text) row.get("now")).value());
        return Duration.between(Instant.now(), now.plusSeconds(60)).toDays();
    }

    /** A fault that happens while the members of a chain write. */
    private interface Trouble {
        void happen(Chain chain) throws Exception;
    }

    private void whileAllWrite(Trouble trouble) throws Exception {
        whileAllWrite(new Chain(folder, List.of(THINGS)), trouble);
    }

    private void whileAllWrite(Chain members, Trouble trouble) throws Exception {
        List<Writer> writers = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        try (Chain chain = members) {
            for (Role role : Role.values()) {
                chain.endpoint(role)
                        .require("INSERT INTO " + THINGS + " INITIAL DOCUMENTS ({'_id': '" + Writer.COUNTER + "'})");
                Writer writer = new Writer(role.name(), chain.endpoint(role), THINGS, random.nextLong(), PAUSE_MS_MAX);
                writers.add(writer);
                threads.add(Thread.ofPlatform().start(writer));
            }
            try {
                trouble.happen(chain);
            } finally {
                writers.forEach(Writer::stop);
                for (Thread thread : threads) {
                    thread.join();
                }
            }
            Contents agreed = chain.awaitAgreement(THINGS);
            for (Writer writer : writers) {
                assertThat(writer.losses(agreed)).as(writer + ", seed " + SEED).isEmpty();
                assertThat(writer.acknowledged()).as(writer.toString()).isPositive();
            }
        }
    }

    @Test
    @Tag("long")
    void a_peer_with_a_full_disk_resumes_when_there_is_space() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            String[] arguments = {
                "peer",
                "--data",
                team.data("peer").toString(),
                "--http",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY,
                "--connect",
                server.peerAddress(),
                "--subscribe",
                "SELECT * FROM " + THINGS
            };
            List<String> acknowledged = new ArrayList<>();
            try (Child full = Child.startWithFullDisk("full", folder, 600, arguments)) {
                String refusal = "";
                for (int i = 0; i < 200 && refusal.isEmpty(); i++) {
                    Endpoint.Reply reply = full.http().execute(insert("own-" + i), Value.Struct.EMPTY);
                    if (reply.status() == 200) {
                        acknowledged.add("own-" + i);
                    } else {
                        refusal = reply.error();
                    }
                }
                assertThat(refusal).contains("cannot write to the store");
                assertThat(acknowledged).hasSizeGreaterThan(20);
                for (int i = 0; i < 30; i++) {
                    server.http().require(insert("theirs-" + i));
                }
                assertThat(ids(full)).as("it still reads").containsAll(acknowledged);
                team.awaitCount(full, "SELECT * FROM system:sync_diagnosis WHERE cause = 'storage_failed'", 1);
                assertThat(ids(server)).as("the server is not concerned").contains("theirs-29");

                Command.of(Programs.require("prlimit"), "--pid=" + full.pid(), "--fsize=unlimited:")
                        .output();
                team.awaitCount(full, "SELECT _id FROM " + THINGS, acknowledged.size() + 30);
            }
            try (Child again = Child.start("again", folder, arguments)) {
                team.awaitCount(again, "SELECT _id FROM " + THINGS, acknowledged.size() + 30);
                assertThat(ids(again)).containsAll(acknowledged);
                team.awaitCount(server, "SELECT _id FROM " + THINGS, acknowledged.size() + 30);
                assertThat(again.terminate(Wait.LIMIT)).isZero();
            }
        }
    }

    @Test
    @Tag("long")
    void a_peer_restored_from_an_old_copy_converges_with_the_server() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            String[] syncing = {"--connect", server.peerAddress(), "--subscribe", "SELECT * FROM " + THINGS};
            Child peer = team.peer("peer", syncing);
            peer.http().require(insert("thing"));
            peer.kill();
            StoreFiles.copy(team.data("peer"), folder.resolve("backup"));

            peer = team.peer("peer", syncing);
            peer.http().require("UPDATE things SET forgotten = true");
            team.awaitCount(server, "SELECT _id FROM things WHERE forgotten", 1);
            peer.kill();
            Files.move(team.data("peer"), folder.resolve("lost"));
            Files.move(folder.resolve("backup"), team.data("peer"));

            server.freeze(); // the peer writes before it hears what it has forgotten
            peer = team.peer("peer", syncing);
            peer.http().require("UPDATE things SET restored = true");
            server.thaw();
            for (Child member : List.of(server, peer)) {
                team.awaitCount(member, "SELECT _id FROM things WHERE forgotten AND restored", 1);
            }
        }
    }

    private static String insert(String id) {
        return "INSERT INTO " + THINGS + " DOCUMENTS ({'_id': '" + id + "', 'text': '" + id.repeat(1_000) + "'})";
    }

    private static List<String> ids(Child member) throws IOException {
        return member.http().require("SELECT _id FROM " + THINGS).items().stream()
                .map(row -> ((Value.Text) row.get("_id")).value())
                .toList();
    }
}
