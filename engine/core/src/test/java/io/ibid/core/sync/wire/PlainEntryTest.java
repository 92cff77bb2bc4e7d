package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slots;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Row;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.RandomReplicas;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MapFlattener;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueGenerator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the short paths for plain documents with the general ones, on both sides of a lane. */
@Tag("slow")
final class PlainEntryTest {
    private static final int ROUNDS = Boolean.getBoolean("ibid.long") ? 3_000 : 250;
    private static final DocumentKey KEY = key(0);
    private static final long COMMIT = 300;
    private static final long MILLISECOND = 1 << 16;
    private static final List<Path> PATHS = List.of(
            Path.of("a"),
            Path.of("ab", "x"),
            Path.of("b", "x"),
            Path.of("b", "y", "z"),
            Path.of("b", "z"),
            Path.of("größe"),
            Path.of("l".repeat(130), "m".repeat(130)),
            Path.of("😀", ""));

    private final ValueGenerator values = new ValueGenerator(1);
    private final RandomGenerator random = values.random();
    private final Names names = emptyNames();
    private final RecordWriter writer = new RecordWriter(names);

    private static DocumentKey key(int id) {
        return new DocumentKey("cars", DocumentId.of(Value.of(id)));
    }

    private static Names emptyNames() {
        try (Snapshot snapshot = new MemoryStorage().snapshot()) {
            return Names.load(snapshot);
        }
    }

    /** Documents with any history, documents whose fields keep their types, and large ones. */
    private List<Document> documents() {
        List<Document> documents = new ArrayList<>();
        for (int seed = 0; seed < ROUNDS; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 2);
            replicas.steps(1 + seed % 30);
            documents.addAll(replicas.documents());
            documents.addAll(List.of(aged(seed % 3, 1), aged(0, 1), aged(seed % 12, 8)));
        }
        for (int size : new int[] {126, 128, 250, 70_000}) {
            documents.add(inserted(edit -> {
                edit.set(Path.of("m", "array"), new Value.Array(Collections.nCopies(size, Value.TRUE)));
                edit.set(Path.of("text"), Value.of("x".repeat(size)));
                for (int i = 0; i < Math.min(size, 300); i++) {
                    edit.increment(Path.of("n", "k" + i), i);
                }
            }));
        }
        documents.removeIf(Document::isBlank);
        return documents;
    }

    private static Document inserted(Consumer<Edit> fields) {
        Document document = new Document();
        Edit edit = document.edit(new Dot(1_000, new Actor(1, 1)));
        edit.insert(false);
        fields.accept(edit);
        document.stamp(1);
        return document;
    }

    /** A document that three peers have edited, partly at the same time. With one kind, it has only registers. */
    private Document aged(int edits, int kinds) {
        int[] kindOf = random.ints(PATHS.size(), 0, kinds).toArray();
        Document document = inserted(edit -> {
            for (int i = 0; i < PATHS.size(); i++) {
                if (random.nextInt(4) > 0) {
                    write(edit, PATHS.get(i), kindOf[i]);
                }
            }
        });
        List<Document> peers = List.of(document.copy(), document.copy(), document.copy());
        for (int step = 1; step <= edits; step++) {
            int number = random.nextInt(peers.size());
            Document peer = peers.get(number);
            if (random.nextBoolean()) {
                peer.merge(document.extract(Known.NOTHING), step + 1);
            }
            Edit edit = peer.edit(new Dot(step * MILLISECOND, new Actor(number + 1, 1)));
            int field = random.nextInt(PATHS.size());
            write(edit, PATHS.get(field), kindOf[field]);
            if (kinds > 1 && random.nextBoolean()) {
                edit.unset(PATHS.get(random.nextInt(PATHS.size())), null);
            }
            peer.stamp(step + 1);
            document.merge(peer.extract(Known.NOTHING), step + 1);
        }
        document.reapTombs(0, random.nextInt(6));
        return document;
    }

    private void write(Edit edit, Path path, int kind) {
        switch (kind) {
            case 1 -> edit.increment(path, random.nextLong() >> random.nextInt(64));
            case 2 -> edit.restart(path, random.nextInt(500));
            case 3 -> edit.pnIncrement(path, random.nextBoolean() ? Value.of(3) : Value.of(0.1));
            case 4 -> edit.attachment(path, Value.Struct.of(Map.of("len", values.scalar(), "id", values.scalar())));
            case 5 -> edit.map(path);
            default -> edit.set(path, random.nextInt(4) > 0 ? values.scalar() : values.value(3));
        }
    }

    /** Few ids recur among many documents, so the vectors that the dictionaries keep take part too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_lane_has_the_same_bytes_whether_documents_come_from_their_records_or_as_deltas(boolean hasTinyCaches) {
        Tuning tiny = Tuning.production()
                .with(SyncThreshold.DICTIONARY_ITEMS, 5)
                .with(StoreThreshold.REUSED_RECORD_BUFFER_BYTES, 4_000);
        try (Tuning.Scope scope = (hasTinyCaches ? tiny : Tuning.production()).install()) {
            LaneWriter fromRecords = new LaneWriter(0, new DictionaryWriter(0), null);
            LaneWriter fromDeltas = new LaneWriter(0, new DictionaryWriter(0), null);
            LaneReader reader = new LaneReader(new DictionaryReader(0, ParseBudget.unlimited()), new LaneBases(null));
            MapFlattener flattener = new MapFlattener();
            for (Document document : documents()) {
                DocumentKey key = key(random.nextInt(5));
                Record record = Record.of(key, document);
                Known base = random.nextBoolean() ? Known.NOTHING : new Known.ByCommit(0);
                Delta delta = record.document().extract(base);
                PlainFields plain = PlainFields.of(record, flattener);
                assertThat(plain == null).isEqualTo(record.isTombstone());
                if (plain == null) {
                    fromRecords.append(key, delta);
                } else {
                    fromRecords.append(key, plain);
                }
                fromDeltas.append(key, delta);
                byte[] bytes = fromRecords.take(Integer.MAX_VALUE);
                assertThat(bytes).isEqualTo(fromDeltas.take(Integer.MAX_VALUE));
                assertThat(reader.feed(new ByteReader(bytes))).isEqualTo(List.of(new Message.Entry(key, delta)));
            }
        }
    }

    @Test
    void a_document_of_the_largest_size_takes_the_short_path() {
        Record record = Record.of(KEY, inserted(edit -> edit.set(Path.of("text"), Value.of("x".repeat(5_200_000)))));
        PlainFields plain = PlainFields.of(record, new MapFlattener());

        assertThat(EntryBounds.surelyFits(KEY, plain, record.sizeBytes(), 0)).isTrue();
    }

    @Test
    void no_document_takes_the_short_path_if_its_entry_is_one_byte_too_large() {
        MapFlattener flattener = new MapFlattener();
        for (Document document : documents()) {
            Record record = Record.of(KEY, document);
            PlainFields plain = PlainFields.of(record, flattener);
            if (plain == null) {
                continue;
            }
            ByteWriter entry = new ByteWriter();
            new EntryWriter(new DictionaryWriter(0)).write(entry, KEY, plain.rest(), plain);
            int signatureBytes = SyncThreshold.ENTRY_BYTES.intValue() - entry.size() + 1;

            assertThat(EntryBounds.surelyFits(KEY, plain, record.sizeBytes(), signatureBytes))
                    .isFalse();
        }
    }

    @Test
    void a_document_is_wanted_whole_only_if_its_delta_is_that_for_an_empty_peer() {
        int whole = 0;
        int partial = 0;
        for (int seed = 0; seed < ROUNDS; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 2);
            replicas.steps(4 + seed % 12);
            Document document = replicas.documents().getFirst();
            Record record = Record.of(KEY, document);
            Known other = new Known.ByVector(replicas.documents().getLast().vv());
            for (Known base : List.of(other, new Known.ByCommit(1), new Known.ByCommit(3))) {
                boolean isWhole = document.extract(base).equals(document.extract(Known.NOTHING));
                boolean isWanted = PlainFields.isWantedWhole(record, base);
                assertThat(isWhole || !isWanted).as("seed %d, %s", seed, base).isTrue();
                whole += isWanted ? 1 : 0;
                partial += isWhole ? 0 : 1;
            }
        }
        assertThat(whole).isGreaterThan(ROUNDS / 2);
        assertThat(partial).isGreaterThan(ROUNDS / 2);
    }

    @Test
    void a_plain_document_is_stored_as_a_merge_would_store_it() {
        List<Document> documents = documents();
        List<Delta> deltas = documents.stream()
                .map(document -> document.extract(random.nextInt(8) > 0 ? Known.NOTHING : new Known.ByCommit(1)))
                .toList();
        List<Message.Entry> entries = read(bytes(deltas));
        int registers = 0;
        int cells = 0;
        int hidden = 0;
        for (int i = 0; i < deltas.size(); i++) {
            Message.Entry entry = entries.get(i);
            byte[] staged = DeltaCodec.encode(deltas.get(i));
            boolean isPlain = documents.get(i).exists() && deltas.get(i).floor().isEmpty();
            PlainDocument restored = PlainDocument.Cells.of(new ByteReader(staged));
            assertThat(DeltaCodec.encode(entry.delta())).isEqualTo(staged);
            assertThat(entry.plain() != null).isEqualTo(restored != null).isEqualTo(isPlain);
            if (isPlain) {
                assertStoredAsMerged(restored);
                hidden += RecordFlags.has(assertStoredAsMerged(entry.plain()).flags(), RecordFlags.HIDDEN) ? 1 : 0;
                registers += entry.plain() instanceof PlainDocument.Registers ? 1 : 0;
                cells += entry.plain() instanceof PlainDocument.Cells ? 1 : 0;
            }
        }
        assertThat(registers).isGreaterThan(ROUNDS);
        assertThat(cells - hidden).isGreaterThan(ROUNDS);
        assertThat(hidden).isGreaterThan(ROUNDS / 10);
    }

    /** The first entry fills the dictionaries, so that damage to the second can also swap paths and actors. */
    @Test
    void the_short_path_treats_damaged_entries_like_the_general_one() {
        Tuning general = Tuning.production().with(StoreThreshold.PLAIN_DOCUMENT_SLOTS, 0);
        int rejected = 0;
        int plainOnes = 0;
        for (int round = 0; round < ROUNDS; round++) {
            Delta delta = aged(round % 7, round % 2 == 0 ? 1 : 8).extract(Known.NOTHING);
            byte[] intact = bytes(List.of(delta, delta));
            for (int i = 0; i < 10; i++) {
                byte[] bytes = damaged(intact);
                List<Message.Entry> expected;
                try (Tuning.Scope scope = general.install()) {
                    expected = readOrNull(bytes);
                }
                List<Message.Entry> actual = readOrNull(bytes);
                assertThat(actual).isEqualTo(expected);
                if (actual == null) {
                    rejected++;
                } else if (!actual.isEmpty() && actual.getLast().plain() != null) {
                    assertStoredAsMerged(actual.getLast().plain());
                    plainOnes++;
                }
            }
        }
        assertThat(rejected).isGreaterThan(ROUNDS);
        assertThat(plainOnes).isGreaterThan(ROUNDS);
    }

    @Test
    void a_damaged_record_is_reported_or_sent_as_the_general_path_would_send_it() {
        MapFlattener flattener = new MapFlattener();
        int reported = 0;
        int sent = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] intact = writer.encode(aged(round % 7, 8), COMMIT, 0).at(COMMIT);
            for (int i = 0; i < 10; i++) {
                byte[] bytes = damaged(intact);
                Supplier<Record> record = () -> Record.read(names, new byte[8], KEY, bytes);
                PlainFields plain;
                try {
                    plain = PlainFields.of(record.get(), flattener);
                } catch (IbidException e) {
                    assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT);
                    reported++;
                    continue;
                }
                if (plain != null) {
                    LaneWriter lane = new LaneWriter(0, new DictionaryWriter(0), null);
                    lane.append(KEY, plain);
                    assertThat(lane.take(Integer.MAX_VALUE))
                            .isEqualTo(bytes(List.of(record.get().document().extract(Known.NOTHING))));
                    sent++;
                }
            }
        }
        assertThat(reported).isGreaterThan(ROUNDS);
        assertThat(sent).isGreaterThan(ROUNDS);
    }

    /** Changes one byte outside the long names. */
    private byte[] damaged(byte[] intact) {
        byte[] bytes = intact.clone();
        int at;
        do {
            at = random.nextInt(1, bytes.length);
        } while (bytes[at] == 'l' || bytes[at] == 'm');
        bytes[at] = (byte)
                switch (random.nextInt(3)) {
                    case 0 -> random.nextInt(256);
                    case 1 -> random.nextInt(16);
                    default -> bytes[at] ^ (1 << random.nextInt(8));
                };
        return bytes;
    }

    @Test
    void a_value_that_no_record_can_hold_is_left_to_the_merge() {
        assertStoredAsMerged(plainOf(nested(Nesting.MAX - 1)));
        assertThat(plainOf(nested(Nesting.MAX))).isNull();
    }

    @Test
    void a_document_that_may_have_too_many_dots_is_left_to_the_merge() {
        Document document = aged(10, 8);
        ByteReader staged = new ByteReader(DeltaCodec.encode(document.extract(Known.NOTHING)));
        assertThat(plainOf(document)).isInstanceOf(PlainDocument.Cells.class);
        Tuning tight = Tuning.production()
                .with(StoreThreshold.DOCUMENT_DOTS, document.arrivals().size() - 1);
        try (Tuning.Scope scope = tight.install()) {
            assertThat(plainOf(document)).isNull();
            assertThat(PlainDocument.Cells.of(staged)).isNull();
        }
    }

    private static Document nested(int depth) {
        return inserted(edit -> {
            Value deep = Value.NULL;
            for (int i = 0; i < depth; i++) {
                deep = new Value.Array(List.of(deep));
            }
            edit.set(Path.of("field"), deep);
        });
    }

    private static @Nullable PlainDocument plainOf(Document document) {
        return read(bytes(List.of(document.extract(Known.NOTHING)))).getFirst().plain();
    }

    private static byte[] bytes(List<Delta> deltas) {
        LaneWriter lane = new LaneWriter(0, new DictionaryWriter(0), null);
        for (int i = 0; i < deltas.size(); i++) {
            lane.append(key(i), deltas.get(i));
        }
        return lane.take(Integer.MAX_VALUE);
    }

    private static List<Message.Entry> read(byte[] bytes) {
        return new LaneReader(new DictionaryReader(0, ParseBudget.unlimited()), new LaneBases(null))
                .feed(new ByteReader(bytes));
    }

    /** Null for what a frame's reader reports as a violation of the protocol. */
    private static @Nullable List<Message.Entry> readOrNull(byte[] bytes) {
        try {
            return read(bytes);
        } catch (IbidException | IllegalArgumentException rejected) {
            return null;
        }
    }

    /** Compares the staged bytes, the record after a purge of some removals, and what a condition sees. */
    private Encoded assertStoredAsMerged(PlainDocument plain) {
        Delta delta = plain.toDelta();
        if (plain instanceof PlainDocument.Cells cells) {
            assertThat(new ByteWriter().bytes(cells.bytes()).toByteArray()).isEqualTo(DeltaCodec.encode(delta));
        }
        long beforeMs = HybridClock.milliseconds(delta.vv().maxHlc()) - random.nextInt(6);
        int keep = random.nextInt(4);
        Document merged = new Document();
        merged.merge(delta, COMMIT);
        merged.reapTombs(beforeMs, keep);
        Encoded expected = writer.encode(merged, COMMIT, 0);
        Encoded actual = writer.encode(plain, document -> document.reapTombs(beforeMs, keep));
        assertThat(actual.at(COMMIT)).isEqualTo(expected.at(COMMIT));
        assertThat(List.of(actual.valueBytes(), actual.removals(), actual.greatestActor()))
                .isEqualTo(List.of(expected.valueBytes(), expected.removals(), expected.greatestActor()));

        Record record = Record.pending(names, KEY, expected);
        Slots typed = record.typedSlots();
        Row row = plain.toRow(KEY);
        List<Path> paths = new ArrayList<>(PATHS);
        for (int i = 1; i < delta.slots().size(); i++) {
            Path path = delta.slots().key(i).path();
            paths.addAll(List.of(path, path.child("len"), Path.of(path.key(0))));
            if (delta.slots().key(i).type() == FieldType.ATTACHMENT
                    && delta.slots().slot(i).isLive()) {
                assertThat(actual.mayHaveTokens()).isTrue();
                assertThat(typed.get(delta.slots().key(i)))
                        .isEqualTo(delta.slots().slot(i));
            }
        }
        assertThat(paths.stream().map(row::field).toList())
                .isEqualTo(paths.stream().map(record.row()::field).toList());
        return actual;
    }
}
