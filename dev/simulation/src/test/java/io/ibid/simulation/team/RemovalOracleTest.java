package io.ibid.simulation.team;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.Database;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Piece;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.MessageLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Plants the leaks of a blob and of resumed content, which a missing gate causes too rarely for a random run. */
class RemovalOracleTest {
    private static final Value JOB = TeamSchema.JOB_IDS.getFirst();
    private static final DocumentKey WORK = TeamSchema.work(JOB, 0);

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random = new SplittableRandom(1);
    private final TeamEdits edits = new TeamEdits(random, time);
    private final Checks checks = new Checks();
    private final SentEntries sent = new SentEntries(checks);
    private final SimulatedPeer peer = new SimulatedPeer(
            time,
            new SimulatedNetwork(time, random, 1, 1),
            Machine.quick(8 << 20, 1 << 20, 256 << 20),
            random,
            0,
            /* isServer= */ true,
            SimulatedPeer.DATABASE);
    private final Database server = peer.start(List.of(), List.of()).database();
    private final RemovalOracle oracle = new RemovalOracle(server, new ClockHistory(time), checks);

    @Test
    void photos_count_as_leaks_from_the_removing_commit_on() {
        AttachmentId earlier = commitWithPhoto(1, TeamEdits::openOffice);
        AttachmentId later = commitWithPhoto(2, TeamEdits::closeOffice);

        oracle.onSent("ann", dataFrame(earlier));
        assertThatCode(checks::throwFirst).doesNotThrowAnyException();
        oracle.onSent("ann", dataFrame(later));
        assertThatCode(checks::throwFirst).hasMessageContainingAll("M1", "ann", "blob " + later);
    }

    @Test
    void a_forbidden_version_is_a_leak_if_it_begins_with_a_reused_piece() {
        Delta large = versionOfManyWriters();
        FrameWriter broken = afterHello();
        int bytes = broken.lane(0).append(WORK, large);
        Piece first = broken.lane(0).piecesOfLast(bytes).getFirst();
        broken.add(chunkOf(bytes - 1));
        assertThat(send(broken, sent.connect())).isEmpty();

        SentEntries.Downlink resumed = sent.connect();
        resumed.onOffered(new Message.Staged(List.of(), List.of(first.hash()), 0));
        FrameWriter out = afterHello();
        out.lane(0).append(WORK, large);
        out.lane(0).skip(first.length());
        out.add(new Message.Reuse(0, /* isPiece= */ true, 0, 0));
        out.add(chunkOf(out.pending(0)));

        assertLeaks(send(out, resumed));
    }

    @Test
    void a_forbidden_version_is_a_leak_if_a_reused_run_names_it() {
        Delta version = versionOfManyWriters();
        FrameWriter broken = afterHello();
        broken.add(chunkOf(broken.lane(0).append(WORK, version)));
        send(broken, sent.connect());

        ContentHash.OfEntries hash = new ContentHash.OfEntries();
        hash.add(WORK, version, /* isSigned= */ false);
        Message.Run run = new Message.Run(ContentHash.ofVersion(WORK, version.vv()), 1, hash.finish());
        SentEntries.Downlink resumed = sent.connect();
        resumed.onOffered(new Message.Staged(List.of(run), List.of(), 0));
        FrameWriter out = afterHello();
        out.add(new Message.Reuse(0, /* isPiece= */ false, 0, 0));

        assertLeaks(send(out, resumed));
    }

    private Delta versionOfManyWriters() {
        VersionVector vv = VersionVector.EMPTY;
        for (int writer = 0; writer < 100; writer++) {
            vv = vv.with(new Dot(1_000 + writer, new Actor(random.nextLong(Long.MAX_VALUE), random.nextLong())));
        }
        return Delta.digest(vv);
    }

    private FrameWriter afterHello() {
        FrameWriter out = new FrameWriter(0);
        out.add(new Message.Hello(
                Message.Hello.PROTOCOL,
                SimulatedPeer.DATABASE,
                peer.peerKey().bytes(),
                server.store().storeId(),
                /* isServer= */ true,
                0,
                0,
                new byte[Message.Hello.NONCE_BYTES],
                Message.Hello.MANDATORY,
                1 << 20,
                0,
                new byte[0]));
        return out;
    }

    private static Message.Chunk chunkOf(int bytes) {
        return new Message.Chunk(0, 0, 0, Message.NO_TAGS, bytes, List.of());
    }

    private static List<Message.Entry> send(FrameWriter out, SentEntries.Downlink link) {
        List<Message.Entry> entries = new ArrayList<>();
        new MessageLog()
                .reader(link.frames(), message -> entries.addAll(link.entriesOf(message)))
                .accept(out.take());
        return entries;
    }

    private void assertLeaks(List<Message.Entry> entries) {
        entries.forEach(entry -> oracle.onSent("ann", entry));
        assertThatCode(checks::throwFirst).hasMessageContainingAll("M1", "ann", "forbidden version");
    }

    private AttachmentId commitWithPhoto(int length, Consumer<Transaction> statements) {
        AttachmentId id = AttachmentId.ofContent(new byte[32], length);
        server.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(server.settings().writing());
                            statements.accept(transaction);
                            edits.addNote(transaction, WORK, AttachmentToken.of(id, length, Value.Struct.EMPTY));
                            return transaction.seal();
                        },
                        decided -> {});
        time.runUntil(time.nowUs() + 1_000_000);
        return id;
    }

    private static byte[] dataFrame(AttachmentId id) {
        return ByteBuffer.allocate(3 + AttachmentId.LENGTH)
                .put(new byte[] {2, 0, 8})
                .put(id.bytes())
                .array();
    }
}
