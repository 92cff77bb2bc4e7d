package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_IDS_PIECE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FormatTest {

    @Test
    void many_written_ids_are_told_in_pieces_that_make_one_answer() {
        List<Value> ids = IntStream.range(0, 70_000)
                .<Value>mapToObj(n -> Value.of("id-" + n))
                .toList();
        Summary summary = new Summary(QueryType.MUTATION, 1L, 0, ids, null, List.of(), 0);
        for (Format format : List.of(Format.JSON, Format.CBOR)) {
            ByteWriter body = new ByteWriter().bytes(format.head(summary));
            format.tail(summary, piece -> {
                assertThat(piece.length).isLessThan(HTTP_IDS_PIECE_BYTES.intValue() + 100);
                body.bytes(piece);
            });
            assertThat(((Value.Struct) format.parse(body.toByteArray(), ParseBudget.unlimited()))
                            .get("mutatedDocumentIds"))
                    .isEqualTo(new Value.Array(ids));
        }
    }
}
