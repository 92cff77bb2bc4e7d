package io.ibid.core.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.RandomReplicas;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlainDocumentTest {
    private static final DocumentKey KEY = new DocumentKey("cars", DocumentId.of(Value.of("a")));
    private static final long COMMIT = 7;

    private final PlainDocument.Converter converter = new PlainDocument.Converter();

    @Test
    void a_converted_delta_gives_the_record_of_a_merge_and_can_be_converted_back() {
        int ofOneEvent = 0;
        int ofSeveralEvents = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 2);
            replicas.steps(1 + seed % 8);
            for (Document document : replicas.documents()) {
                for (Known known : List.of(Known.NOTHING, new Known.ByCommit(1))) {
                    Delta delta = document.extract(known);
                    PlainDocument plain = converter.convert(delta);
                    if (plain != null) {
                        assertEquivalent(staged(plain), delta);
                        ofOneEvent += delta.countDots() == 1 ? 1 : 0;
                        ofSeveralEvents += delta.countDots() > 1 ? 1 : 0;
                    }
                }
            }
        }
        assertThat(ofOneEvent).isGreaterThan(20);
        assertThat(ofSeveralEvents).isGreaterThan(20);
    }

    @Test
    void a_value_that_no_record_can_hold_is_left_to_the_merge_and_does_not_harm_the_next_document() {
        Value deep = Value.NULL;
        for (int i = 0; i < Nesting.MAX; i++) {
            deep = new Value.Array(List.of(deep));
        }
        assertThat(converter.convert(inserted(deep))).isNull();

        Delta next = inserted(Value.of(1));
        assertEquivalent(converter.convert(next), next);
    }

    private static Delta inserted(Value field) {
        Document document = new Document();
        Edit edit = document.edit(new Dot(1_000, new Actor(1, 1)), Ablation.NONE);
        edit.insert(false);
        edit.set(Path.of("field"), field);
        document.stamp(1);
        return document.extract(Known.NOTHING);
    }

    private static PlainDocument staged(PlainDocument plain) {
        ByteWriter out = new ByteWriter();
        plain.write(out);
        ByteReader in = new ByteReader(out.toByteArray());
        PlainDocument read = PlainDocument.read(in);
        in.expectEnd();
        return read;
    }

    private static void assertEquivalent(PlainDocument plain, Delta delta) {
        Document merged = new Document();
        merged.merge(delta, COMMIT, Ablation.NONE);
        assertThat(new RecordWriter(new Names(), Ablation.NONE).encode(plain))
                .usingRecursiveComparison()
                .isEqualTo(new RecordWriter(new Names(), Ablation.NONE).encode(merged, COMMIT, 0));
        assertThat(DeltaCodec.encode(plain.toDelta(KEY))).isEqualTo(DeltaCodec.encode(delta));
    }
}
