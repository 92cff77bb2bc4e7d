package io.ibid.simulation.team;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.ibid.core.database.Database;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Plants the leak of a blob, which a missing gate causes too rarely for a random run. */
class RemovalOracleTest {
    private static final Value JOB = TeamSchema.JOB_IDS.getFirst();

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random = new SplittableRandom(1);
    private final TeamEdits edits = new TeamEdits(random, time);
    private final Checks checks = new Checks();
    private final Database server = new SimulatedPeer(
                    time,
                    new SimulatedNetwork(time, random, 1, 1),
                    Machine.quick(8 << 20, 1 << 20, 256 << 20),
                    random,
                    0,
                    /* isServer= */ true,
                    SimulatedPeer.DATABASE)
            .start(List.of(), List.of())
            .database();
    private final RemovalOracle oracle = new RemovalOracle(server, new ClockHistory(time), checks);

    @Test
    void the_photo_of_the_removing_commit_is_a_leak_and_an_earlier_one_is_not() {
        AttachmentId earlier = commitWithPhoto(1, TeamEdits::openOffice);
        AttachmentId later = commitWithPhoto(2, TeamEdits::closeOffice);

        oracle.onSent("ann", dataFrame(earlier));
        assertThatCode(checks::throwFirst).doesNotThrowAnyException();
        oracle.onSent("ann", dataFrame(later));
        assertThatCode(checks::throwFirst).hasMessageContainingAll("M1", "ann", "blob " + later);
    }

    private AttachmentId commitWithPhoto(int length, Consumer<Transaction> statements) {
        AttachmentId id = AttachmentId.ofContent(new byte[32], length);
        server.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(server.settings().writing());
                            statements.accept(transaction);
                            edits.addNote(
                                    transaction,
                                    TeamSchema.work(JOB, 0),
                                    AttachmentToken.of(id, length, Value.Struct.EMPTY));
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
