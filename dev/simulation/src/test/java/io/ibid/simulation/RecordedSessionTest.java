package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetsStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Oracle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Recorded sessions of earlier versions, frame by frame with their decoded messages. Every later version must decode
 * them in the same way. A file is never changed. A version that changes the protocol adds one, made with
 * {@code -Dibid.corpus.session=NAME}.
 */
class RecordedSessionTest extends SessionFixture {
    private static final String RESOURCES = "src/test/resources/io/ibid/simulation/sessions";

    private static final List<String> KEPT = List.of(
            "2026-11",
            "2026-12",
            "0.1.0",
            "refusals",
            "0.2.0",
            "renewal",
            "resuming",
            "0.3.0",
            "sets",
            "differences",
            "held-by-query",
            "permits",
            "rights");

    private final List<String> frames = new ArrayList<>();
    private final TreeSet<String> kinds = new TreeSet<>();
    private SimulatedPeer friend;

    @ParameterizedTest
    @FieldSource("KEPT")
    void the_sessions_of_earlier_versions_are_understood(String name) throws IOException {
        String recorded = recorded(name);
        List<String> sent =
                recorded.lines().filter(line -> !line.startsWith(" ")).toList();
        assertThat(sent).hasSizeGreaterThan(10);
        assertThat(told(sent)).isEqualTo(recorded);
    }

    @Test
    void every_message_is_in_a_session_that_is_kept() throws IOException {
        for (String name : KEPT) {
            told(recorded(name).lines().filter(line -> !line.startsWith(" ")).toList());
        }
        for (Class<?> sealed : List.of(Message.class, HeldStep.class, HeldStep.Question.class, SetsStep.class)) {
            assertThat(sealed.getPermittedSubclasses())
                    .filteredOn(Class::isRecord)
                    .extracting(Class::getSimpleName)
                    .isSubsetOf(kinds);
        }
    }

    private static String recorded(String name) throws IOException {
        try (InputStream in = RecordedSessionTest.class.getResourceAsStream("sessions/" + name + ".txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Records a session between peers of this version. */
    @Test
    @EnabledIfSystemProperty(named = "ibid.corpus.session", matches = ".+")
    void a_session_of_this_version_is_kept() throws IOException {
        lab = Lab.slow(100_000);
        lab.network.tap((from, to, frame) -> {
            if (frame[0] == 0) {
                frames.add(from + " " + to + " " + HexFormat.of().formatHex(frame));
            }
        });
        aFewChanges();
        aMeshWhereOneIsGone();
        aQueryThatDocumentsHaveLeft();
        aFurtherQuery();
        aDownloadThatBreaksOff();
        forgottenDeletions();
        aRefusal();
        aRenewal();
        aChangeOfSets();
        aCounterOfManyWriters();
        anOrderThatCrossesAReader();
        aQuestionAboutRights();
        Files.writeString(Path.of(RESOURCES, System.getProperty("ibid.corpus.session") + ".txt"), told(frames));
    }

    private void aQuestionAboutRights() {
        SimulatedPeer office = lab.peer(true);
        office.logIn(Grant.SERVER);
        lab.start(office, List.of());
        SimulatedPeer ann = RightsInquiryTest.logIn(lab, office, "ann");
        RightsInquiryTest.moveBehind(RightsInquiryTest.logIn(lab, office, "dan"), ann, office);
        lab.write(office, t -> FollowedSetsTest.share(t, "flight"));
        lab.run(30_000);
    }

    private void anOrderThatCrossesAReader() {
        SimulatedPeer office = lab.peer(true);
        office.logIn(Grant.SERVER);
        lab.start(office, List.of());
        SimulatedPeer last = office;
        for (String user : List.of("ann", "bob")) {
            SimulatedPeer tablet = lab.peer(false);
            tablet.logIn(new Grant(user, CrewLab.rightsOf(user), Value.Struct.EMPTY, false, 1, Grant.NEVER));
            lab.start(tablet, List.of(last), "SELECT * FROM `orders`");
            last = tablet;
        }
        lab.run(500);
        lab.write(last, t -> Lab.insert(t, CrewLab.ORDERS, "bob/1", "total", 6_000));
        lab.run(500);
    }

    /** Makes a few changes, one of which is an eviction. */
    private void aFewChanges() {
        connect();
        lab.write(server, t -> {
            Lab.insert(t, "cars", "a", "color", "red", "km", 1);
            Lab.insert(t, "cars", "b", "color", "red");
        });
        lab.run(100);
        lab.write(device, t -> Lab.set(t, "cars", "a", "color", "blue"));
        lab.write(device, t -> Lab.evict(t, "cars", "b"));
        lab.run(5_000);
    }

    /** Peers that only announced changes are asked for one. */
    private void aMeshWhereOneIsGone() {
        friend = lab.peer(false);
        lab.start(friend, List.of(server, device), CARS);
        lab.run(500);
        for (int i = 0; i < 9; i++) {
            String id = "m" + i;
            lab.write(List.of(server, device, friend).get(i % 3), t -> Lab.insert(t, "cars", id, "x", 1));
            lab.run(50);
        }
        server.die(true);
        lab.write(friend, t -> Lab.insert(t, "cars", "left", "x", 1));
        lab.run(500);
        friend.die(false);
        device.die(false);
    }

    /** First one document of a few, so that a filter is shorter, and then one of many, so that a list is shorter. */
    private void aQueryThatDocumentsHaveLeft() {
        String large = "SELECT * FROM `bikes` WHERE `bikes`.`size` > 3";
        lab.start(server, List.of());
        for (int round = 0; round < 2; round++) {
            int count = 1 + 15 * round;
            lab.write(server, t -> {
                for (int i = 0; i < count; i++) {
                    Lab.insert(t, "bikes", "b" + i, "size", 5);
                }
            });
            lab.start(device, List.of(server), large);
            lab.run(1_500);
            device.die(false);
            lab.write(server, t -> Lab.set(t, "bikes", "b0", "size", 1));
            lab.start(device, List.of(server), large);
            lab.run(1_500);
            device.die(false);
        }
    }

    /** The second query on a collection asks only about its own copies. */
    private void aFurtherQuery() {
        lab.write(server, t -> {
            Lab.insert(t, "boats", "a", "size", 1);
            Lab.insert(t, "boats", "b", "size", 2);
        });
        lab.start(device, List.of(server), "SELECT * FROM `boats` WHERE `boats`.`size` = 1");
        lab.run(1_500);
        lab.subscribe(device, "SELECT * FROM `boats` WHERE `boats`.`size` = 2");
        lab.run(1_500);
        device.die(false);
    }

    /** The sender crashes when the first piece has arrived, and restarts soon. */
    private void aDownloadThatBreaksOff() {
        lab.write(server, t -> {
            Lab.insert(t, "books", "a", "text", "short");
            Lab.insert(t, "books", "b", "text", "x".repeat(17_000));
        });
        int before = frames.size();
        lab.start(device, List.of(server), "SELECT * FROM `books`");
        while (!told(frames.subList(before, frames.size())).contains("CREDIT")) {
            lab.run(1);
        }
        server.die(false);
        lab.start(server, List.of());
        lab.run(2_000);
        device.die(false);
    }

    /** Two peers without a server, one of which is offline for longer than the other keeps its tombstones. */
    private void forgottenDeletions() {
        SimulatedPeer one = lab.peer(false);
        SimulatedPeer other = lab.peer(false);
        lab.start(one, List.of(), CARS);
        lab.start(other, List.of(one), CARS);
        lab.write(one, t -> {
            Lab.insert(t, "cars", "old", "color", "red");
            Lab.insert(t, "cars", "kept", "color", "red");
        });
        lab.run(1_000);
        other.die(false);
        lab.write(one, t -> Lab.delete(t, "cars", "old"));
        one.die(false);
        lab.run(9 * 24 * 3_600_000L);
        lab.start(one, List.of(), CARS);
        lab.run(70_000);
        lab.write(one, t -> Lab.insert(t, "cars", "new", "color", "red"));
        lab.start(other, List.of(one), CARS);
        lab.run(2_000);
        Lab.process(other).database().sync().stop();
        lab.run(100);
    }

    /** A document from the future, which is then deleted. */
    private void aRefusal() {
        connect();
        device.jumpClock(7_200_000);
        lab.write(device, t -> Lab.insert(t, "cars", "far", "x", 1));
        lab.run(100);
        lab.write(device, t -> Lab.delete(t, "cars", "far"));
        lab.run(100);
    }

    private void aChangeOfSets() {
        SimulatedPeer issuer = lab.peer(true);
        SimulatedPeer tablet = lab.peer(false);
        issuer.logIn(Grant.SERVER);
        lab.start(issuer, List.of());
        tablet.install(new FollowingApp(lab, issuer, tablet, "ann", FollowedSetsTest.membershipAt(issuer)));
        lab.write(issuer, t -> IntStream.range(0, 20).forEach(i -> FollowedSetsTest.share(t, i + "-".repeat(40))));
        lab.start(tablet, List.of(issuer), AttachmentLab.ALL_PHOTOS);
        lab.run(3_000);
        Lab.process(tablet).database().sync().stop();
        lab.write(issuer, t -> FollowedSetsTest.share(t, "offline"));
        Lab.process(tablet).database().sync().start();
        lab.run(3_000);
        lab.write(issuer, t -> {
            FollowedSetsTest.share(t, "online");
            Lab.delete(t, "members", "offline");
        });
        lab.run(500);
    }

    /** Entries are differences, until their unused bases are dropped. */
    private void aCounterOfManyWriters() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.UNUSED_BASE_MS, 1_000).install()) {
            connect();
            lab.write(server, t -> Lab.insert(t, "cars", "total", "x", 1));
            for (int i = 0; i < 12; i++) {
                if (i % 4 == 0) {
                    device.die(false);
                    lab.start(device, List.of(server), CARS);
                }
                lab.run(500);
                lab.write(i % 2 == 0 ? device : server, t -> ManyWritersTest.increment(t, "total"));
            }
            lab.write(server, t -> Lab.delete(t, "cars", "total"));
            lab.run(15_000);
        }
    }

    private void aRenewal() {
        SimulatedPeer issuer = lab.peer(true);
        SimulatedPeer till = lab.peer(false);
        issuer.logIn(Grant.SERVER);
        till.logIn(new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        lab.start(issuer, List.of());
        lab.start(till, List.of(issuer), CARS);
        lab.run(500);
        till.logIn(new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 2, Grant.NEVER));
        lab.network.renewed(till.address());
        lab.write(till, t -> Lab.insert(t, "cars", "renewed", "x", 1));
        lab.run(500);
    }

    /** Returns the frames, each with a line for every message in it. */
    private String told(List<String> sent) {
        TreeMap<String, FrameReader> readers = new TreeMap<>();
        StringBuilder told = new StringBuilder();
        for (String line : sent) {
            String[] words = line.split(" ", -1);
            byte[] frame = HexFormat.of().parseHex(words[2]);
            String ends = words[0] + " " + words[1];
            if (Lab.isGreeting(frame)) {
                readers.put(ends, new FrameReader());
            }
            FrameReader reader = Objects.requireNonNull(readers.get(ends));
            reader.open(frame);
            told.append(line).append('\n');
            for (Message message = reader.next(); message != null; message = reader.next()) {
                kinds.add(message.getClass().getSimpleName());
                told.append("  ").append(told(message)).append('\n');
            }
        }
        return told.toString();
    }

    private String told(Message message) {
        return switch (message) {
            case Message.Hello hello ->
                "HELLO " + hello.databaseId() + " " + hello.storeId() + " " + hello.isServer() + " at " + hello.head();
            case Message.Chunk chunk -> {
                StringBuilder entries = new StringBuilder("CHUNK " + chunk.sequence() + " of " + chunk.length());
                for (Message.Entry entry : chunk.entries()) {
                    entries.append(' ')
                            .append(Oracle.name(entry.key()))
                            .append(' ')
                            .append(entry.delta().vv())
                            .append(' ')
                            .append(
                                    entry.delta().isDigest()
                                            ? "digest"
                                            : entry.delta().slots());
                }
                yield entries + told(chunk.checkpoint());
            }
            case Message.Subs subs -> {
                StringBuilder queries = new StringBuilder("SUBS " + subs.revision());
                subs.added().forEach(query -> queries.append(" +").append(query.text()));
                subs.removed().forEach(id -> queries.append(" -").append(id));
                yield queries.toString();
            }
            case Message.Resume resume -> {
                StringBuilder places = new StringBuilder("RESUME at " + resume.commit() + " of " + resume.queries());
                resume.backfills().forEach(download -> places.append(told(download.checkpoint())));
                yield places.toString();
            }
            case Message.Cut cut -> "CUT " + cut.commit() + " after " + cut.sequence() + " for " + cut.revision();
            case Message.Ack ack -> "ACK " + ack.commit();
            case Message.Need need -> {
                StringBuilder wanted = new StringBuilder("NEED");
                need.documents()
                        .forEach(one -> wanted.append(" ")
                                .append(Oracle.name(one.key()))
                                .append(" ")
                                .append(one.vector()));
                yield wanted.toString();
            }
            case Message.Forget forget -> "FORGET " + forget.number() + " " + forget.documents();
            case Message.Credit credit -> "CREDIT " + credit.total();
            case Message.Refused refused -> refused.toString();
            case Message.SetAside setAside -> setAside.toString();
            case Message.Mode mode -> "MODE " + (mode.isLazy() ? "lazy" : "eager");
            case Message.Reset reset -> "RESET " + reset.reason() + " " + reset.collections();
            case Message.Recon recon -> {
                kinds.add(recon.step().getClass().getSimpleName());
                yield "RECON " + recon.query() + " " + inRecordedNames(recon.step());
            }
            case Message.Sets(SetsStep step) -> {
                kinds.add(step.getClass().getSimpleName());
                yield "SETS " + step;
            }
            case Message.Held held -> {
                kinds.add(held.step().getClass().getSimpleName());
                yield "HELD " + held.collection() + " " + inRecordedNames(held.step());
            }
            default -> message.label();
        };
    }

    /** The recordings hold the {@code toString} of records, some of which were renamed since. */
    private static String inRecordedNames(Object step) {
        return step.toString()
                .replace("SortKey[", "Place[")
                .replace("Item[key=", "Item[place=")
                .replace("Hits[indexes=", "Hits[places=")
                .replace("ListRequest[", "ListPlease[");
    }

    private static String told(Message.@Nullable LaneCheckpoint reached) {
        return reached == null
                ? ""
                : " up to " + reached.commit() + " "
                        + (reached.document() == null ? "" : Oracle.name(reached.document())) + " read at "
                        + reached.readAt();
    }
}
