package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.RandomReplicas;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.RecentShapes;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueGenerator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the short paths for plain documents with the general ones, on both sides of a lane. */
final class PlainEntryTest {
    private static final DocumentKey KEY = key(0);
    private static final List<Path> PATHS =
            List.of(Path.of("a"), Path.of("b", "x"), Path.of("b", "y", "z"), Path.of("größe"), Path.of("😀", ""));

    private static DocumentKey key(int id) {
        return new DocumentKey("cars", DocumentId.of(Value.of(id)));
    }

    /** Documents with histories, and documents of a few shapes with all kinds of values. */
    private static List<Document> documents() {
        List<Document> documents = new ArrayList<>();
        ValueGenerator values = new ValueGenerator(1);
        for (int seed = 0; seed < 2_000; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 2);
            replicas.steps(1 + seed % 8);
            documents.addAll(replicas.documents());
            documents.add(generated(values));
        }
        documents.removeIf(Document::isBlank);
        return documents;
    }

    private static Document generated(ValueGenerator values) {
        Document document = new Document();
        Edit edit = document.edit(new Dot(1_000, new Actor(1, 1)));
        edit.insert(false);
        for (Path path : PATHS) {
            if (values.random().nextInt(4) > 0) {
                edit.set(path, values.random().nextInt(4) > 0 ? values.scalar() : values.array(2));
            }
        }
        document.stamp(1);
        return document;
    }

    /** Few ids recur among many documents, so the vectors that the dictionaries keep take part too. */
    @Test
    @Tag("slow")
    void a_lane_has_the_same_bytes_whether_documents_come_from_their_records_or_as_deltas() {
        LaneWriter fromRecords = new LaneWriter(new DictionaryWriter(0));
        LaneWriter fromDeltas = new LaneWriter(new DictionaryWriter(0));
        RecentShapes shapes = new RecentShapes();
        int count = 0;
        int plainOnes = 0;
        for (Document document : documents()) {
            DocumentKey key = key(count++ % 5);
            Record record = Record.of(key, document);
            PlainFields plain = PlainFields.of(record, shapes);
            if (plain == null) {
                fromRecords.append(key, record.document().extract(Known.NOTHING));
            } else {
                fromRecords.append(key, plain);
                plainOnes += plain.shape().paths().isEmpty() ? 0 : 1;
                assertThat(PlainFields.isWantedWhole(new Known.ByVector(record.vv())))
                        .isFalse();
            }
            fromDeltas.append(key, record.document().extract(Known.NOTHING));
            assertThat(fromRecords.take(Integer.MAX_VALUE)).isEqualTo(fromDeltas.take(Integer.MAX_VALUE));
        }
        assertThat(plainOnes).isGreaterThan(1_500);
    }

    @Test
    @Tag("long")
    void a_received_plain_document_gives_the_record_of_a_merge_and_the_delta_that_was_sent() {
        int ofOneEvent = 0;
        int ofSeveralEvents = 0;
        for (Document document : documents()) {
            for (Known known : List.of(Known.NOTHING, new Known.ByCommit(1))) {
                Delta delta = document.extract(known);
                Message.Entry entry = read(bytes(delta)).getFirst();
                assertThat(DeltaCodec.encode(entry.delta())).isEqualTo(DeltaCodec.encode(delta));
                if (entry.plain() != null) {
                    assertStoredAsMerged(entry);
                    ofOneEvent += delta.countDots() == 1 ? 1 : 0;
                    ofSeveralEvents += delta.countDots() > 1 ? 1 : 0;
                }
            }
        }
        assertThat(ofOneEvent).isGreaterThan(1_500);
        assertThat(ofSeveralEvents).isGreaterThan(20);
    }

    @Test
    @Tag("slow")
    void the_short_path_accepts_and_rejects_the_same_damaged_entries_as_the_general_one() {
        Tuning general = Tuning.production().with(StoreThreshold.PLAIN_DOCUMENT_SLOTS, 0);
        ValueGenerator values = new ValueGenerator(2);
        int rejected = 0;
        int plainOnes = 0;
        int rounds = Boolean.getBoolean("ibid.long") ? 20_000 : 1_000;
        for (int i = 0; i < rounds; i++) {
            byte[] bytes = bytes(generated(values).extract(Known.NOTHING));
            bytes[values.random().nextInt(1, bytes.length)] =
                    (byte) values.random().nextInt(i % 2 == 0 ? 256 : 32);
            List<Message.Entry> expected;
            try (Tuning.Scope scope = general.install()) {
                expected = readOrNull(bytes);
            }
            List<Message.Entry> actual = readOrNull(bytes);
            assertThat(actual).isEqualTo(expected);
            if (actual == null) {
                rejected++;
            } else if (!actual.isEmpty() && actual.getFirst().plain() != null) {
                assertStoredAsMerged(actual.getFirst());
                plainOnes++;
            }
        }
        assertThat(rejected).isGreaterThan(rounds / 10);
        assertThat(plainOnes).isGreaterThan(rounds / 10);
    }

    @Test
    @Tag("slow")
    void a_value_that_no_record_can_hold_is_left_to_the_merge() {
        Message.Entry deepest = read(bytes(nested(Nesting.MAX - 1))).getFirst();
        assertThat(deepest.plain()).isNotNull();
        assertStoredAsMerged(deepest);

        assertThat(read(bytes(nested(Nesting.MAX))).getFirst().plain()).isNull();
    }

    private static Delta nested(int depth) {
        Value deep = Value.NULL;
        for (int i = 0; i < depth; i++) {
            deep = new Value.Array(List.of(deep));
        }
        Document document = new Document();
        Edit edit = document.edit(new Dot(1_000, new Actor(1, 1)));
        edit.insert(false);
        edit.set(Path.of("field"), deep);
        document.stamp(1);
        return document.extract(Known.NOTHING);
    }

    private static byte[] bytes(Delta delta) {
        LaneWriter writer = new LaneWriter(new DictionaryWriter(0));
        writer.append(KEY, delta);
        return writer.take(Integer.MAX_VALUE);
    }

    private static List<Message.Entry> read(byte[] bytes) {
        return new LaneReader(new DictionaryReader(0, ParseBudget.unlimited())).feed(new ByteReader(bytes));
    }

    /** Null for what a frame's reader reports as a violation of the protocol. */
    private static @Nullable List<Message.Entry> readOrNull(byte[] bytes) {
        try {
            return read(bytes);
        } catch (IbidException | IllegalArgumentException rejected) {
            return null;
        }
    }

    private static void assertStoredAsMerged(Message.Entry entry) {
        Document merged = new Document();
        merged.merge(entry.delta(), Arrivals.PENDING);
        assertThat(entry.plain().toRecord(KEY))
                .usingRecursiveComparison()
                .comparingOnlyFields("flags", "bytes")
                .isEqualTo(Record.of(KEY, merged));
    }
}
