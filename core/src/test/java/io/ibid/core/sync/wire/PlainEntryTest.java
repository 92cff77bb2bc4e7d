package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.RandomReplicas;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;

final class PlainEntryTest {

    /** Few ids recur among many documents, so the vectors that the dictionaries keep take part too. */
    @Test
    void a_lane_has_the_same_bytes_whether_documents_come_from_their_records_or_as_deltas() {
        LaneWriter fromRecords = new LaneWriter(new DictionaryWriter(0));
        LaneWriter fromDeltas = new LaneWriter(new DictionaryWriter(0));
        int plainOnes = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 2);
            replicas.steps(1 + seed % 8);
            DocumentKey key = new DocumentKey("cars", DocumentId.of(Value.of(seed % 5)));
            for (Document document : replicas.documents()) {
                if (document.isBlank()) {
                    continue;
                }
                Record record = Record.of(key, document, Ablation.NONE);
                PlainFields plain = PlainFields.of(record, Known.NOTHING);
                if (plain == null) {
                    fromRecords.append(key, record.document().extract(Known.NOTHING));
                } else {
                    fromRecords.append(key, plain);
                    plainOnes += plain.fields().isEmpty() ? 0 : 1;
                    assertThat(PlainFields.of(record, new Known.ByVector(record.vv())))
                            .isNull();
                }
                fromDeltas.append(key, record.document().extract(Known.NOTHING));
                assertThat(fromRecords.take(Integer.MAX_VALUE)).isEqualTo(fromDeltas.take(Integer.MAX_VALUE));
            }
        }
        assertThat(plainOnes).isGreaterThan(30);
    }
}
