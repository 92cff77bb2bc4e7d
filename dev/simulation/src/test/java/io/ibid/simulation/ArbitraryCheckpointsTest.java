package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A RESUME may offer checkpoints that the sender has never reported, and more of them than there are backfill lanes. */
@Tag("slow")
class ArbitraryCheckpointsTest extends SessionFixture {
    private static final int CARS_COUNT = 40;
    private static final int SESSIONS = 40;

    private final SplittableRandom random = new SplittableRandom(1);
    private int reportedCheckpoints;

    @Test
    void the_sender_tolerates_arbitrary_checkpoints() {
        lab = Lab.distantWithSmallChunks();
        server = lab.peer(true);
        lab.start(server, List.of());
        for (int i = 0; i < CARS_COUNT; i++) {
            String id = "car-" + i;
            lab.write(server, t -> Lab.insert(t, "cars", id, "seats", 100, "notes", id.repeat(50)));
        }
        String[] queries = IntStream.rangeClosed(0, Limits.LANES)
                .mapToObj(seats -> CARS + " WHERE seats > " + seats)
                .toArray(String[]::new);
        for (int i = 0; i < SESSIONS; i++) {
            SimulatedPeer faulty = lab.peer(false);
            faulty.interceptor = ArbitraryOffers::new;
            lab.start(faulty, List.of(server), queries);
            lab.run(2_000);
            faulty.die(false);
        }
        assertThat(reportedCheckpoints).isPositive();
        assertThat(lab.errors()).isEmpty();
    }

    private final class ArbitraryOffers implements Interceptor {
        private List<Long> queries = List.of();

        @Override
        public Message outbound(SessionContext session, Message message) {
            if (message instanceof Message.Subs subs) {
                List<Message.Query> kept = subs.added().stream()
                        .filter(query -> query.text().contains("cars"))
                        .limit(Limits.LANES + random.nextInt(2))
                        .toList();
                queries = kept.stream().map(Message.Query::id).toList();
                return new Message.Subs(subs.revision(), kept, List.of());
            }
            if (message instanceof Message.Resume resume) {
                List<Message.BackfillOffer> offers = queries.stream()
                        .limit(Limits.LANES)
                        .map(id -> new Message.BackfillOffer(List.of(id), anyCheckpoint(), Message.NO_TAGS, List.of()))
                        .toList();
                return new Message.Resume(resume.storeId(), 0, 0, List.of(), Message.NO_TAGS, List.of(), offers);
            }
            return message;
        }

        /** The device's receiver has made none of the offers, and would reject the responses. */
        @Override
        public @Nullable Message inbound(SessionContext session, Message message) {
            if (message instanceof Message.Chunk chunk) {
                reportedCheckpoints += chunk.checkpoint() == null ? 0 : 1;
                return null;
            }
            return message instanceof Message.ResumeOk || message instanceof Message.Cut ? null : message;
        }
    }

    private Message.LaneCheckpoint anyCheckpoint() {
        try (Published now = Lab.process(server).database().published()) {
            long head = now.commitId();
            long commit = random.nextLong(head + 1);
            long checkedAt = random.nextLong(commit + 1);
            return new Message.LaneCheckpoint(
                    commit,
                    random.nextBoolean() ? anyCar() : null,
                    head,
                    now.chainTail(head).orElseThrow(),
                    random.nextBoolean() ? new Message.ScanPosition(checkedAt, anyCar()) : null,
                    random.nextLong(checkedAt + 1));
        }
    }

    private DocumentKey anyCar() {
        return new DocumentKey("cars", DocumentId.of(Value.of("car-" + random.nextInt(2 * CARS_COUNT))));
    }
}
