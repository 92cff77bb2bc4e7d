package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ValueGenerator;
import io.ibid.testkit.FuzzTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An input is the frames of one session, each after its length. The entries that they carry must merge. */
class FrameJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Message message : Stream.concat(SampleMessages.all().stream(), SampleMessages.sets().stream())
                .toList()) {
            FrameWriter writer = new FrameWriter(SampleMessages.HLC);
            writer.add(SampleMessages.hello());
            ByteWriter session = new ByteWriter().blob(writer.take());
            writer.add(message);
            Histories history = new Histories(seeds.size());
            for (int i = 0; i < 4; i++) {
                int length = writer.lane(0).append(SampleMessages.key("c" + i % 2, "d" + i % 3), history.next());
                writer.add(new Message.Chunk(0, i, i, Message.NO_TAGS, length, List.of()));
                session.blob(writer.take());
            }
            seeds.add(session.toByteArray());
        }
        for (int seed = 0; seed < 8; seed++) {
            seeds.add(sessionOfDifferences(seed));
        }
        return seeds;
    }

    private static byte[] sessionOfDifferences(int seed) {
        FrameWriter writer = new FrameWriter(SampleMessages.HLC);
        writer.add(SampleMessages.hello());
        ByteWriter session = new ByteWriter().blob(writer.take());
        writer.enableDifferences(new BasePool(MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.SYNC_BASES)));
        Histories history = new Histories(seed, 5);
        for (int i = 0; i < 20; i++) {
            history.next(); // so that the replicas have siblings
        }
        for (int i = 0; i < 6; i++) {
            int length = writer.lane(0).append(SampleMessages.key("c", "d" + i / 4), history.next());
            writer.add(new Message.Chunk(0, i, i, Message.NO_TAGS, length, List.of()));
            writer.keepNewestBases(1);
            writer.addBasesLimit(i);
            session.blob(writer.take());
        }
        return session.toByteArray();
    }

    @Override
    public boolean accepts(byte[] input) {
        FrameReader reader = new FrameReader();
        Document document = new Document();
        try {
            for (byte[] frame : split(input)) {
                reader.open(frame);
                for (Message message = reader.next(); message != null; message = reader.next()) {
                    if (message instanceof Message.Hello) {
                        reader.linkTerms(frame);
                    } else if (message instanceof Message.Chunk chunk) {
                        chunk.entries()
                                .forEach(entry -> document.merge(entry.delta().requireValid(), 1));
                    }
                }
            }
        } catch (ProtocolException rejected) {
            return false;
        }
        document.reading().root().value();
        if (!document.vv().isEmpty()) {
            document.extract(Known.NOTHING).requireValid();
        }
        return true;
    }

    /** Needs no fuzzer, so it also runs in Wasm. */
    @Test
    void damaged_sessions_are_merged_or_rejected() {
        ValueGenerator generator = new ValueGenerator(1);
        List<byte[]> sessions = seeds();
        int accepted = 0;
        for (int i = 0; i < 3_000; i++) {
            accepted += accepts(generator.mutated(sessions.get(i % sessions.size()))) ? 1 : 0;
        }
        assertThat(accepted).isBetween(1, 2_999);
    }

    private static List<byte[]> split(byte[] input) {
        List<byte[]> frames = new ArrayList<>();
        ByteReader in = new ByteReader(input);
        while (in.remaining() > 0) {
            int start = in.position();
            try {
                frames.add(in.blob());
            } catch (MalformedException noLength) {
                frames.add(Arrays.copyOfRange(input, start + 1, input.length));
                break;
            }
        }
        return frames;
    }
}
