package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_IDS_PIECE_BYTES;

import io.ibid.core.value.Json;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * JSON: {@code
 * {"transactionId":…,"commitId":…,"queryType":…,"items":[…],"mutatedDocumentIds":[…],"error":{…},"warnings":[…],…}}.
 */
final class JsonFormat implements Format {

    @Override
    public String mediaType() {
        return "application/json";
    }

    @Override
    public Value parse(byte[] body, ParseBudget budget) {
        return Json.parse(body, budget);
    }

    @Override
    public RowEncoder rows() {
        return new RowEncoder() {
            private final StringBuilder text = new StringBuilder(1024);
            private String separator = "";

            @Override
            public byte[] encode(Row row) {
                text.setLength(0);
                text.append(separator);
                row.appendJson(text);
                separator = ",";
                return utf8(text);
            }
        };
    }

    @Override
    public byte[] head(Summary summary) {
        StringBuilder out = new StringBuilder(96).append('{');
        if (summary.commitId() != null) {
            out.append("\"transactionId\":").append(summary.commitId()).append(',');
            if (summary.type() == QueryType.MUTATION) {
                out.append("\"commitId\":").append(summary.commitId()).append(',');
            }
        }
        out.append("\"queryType\":\"").append(summary.type().text()).append("\",\"items\":[");
        return utf8(out);
    }

    @Override
    public void tail(Summary summary, Consumer<byte[]> pieces) {
        StringBuilder out = new StringBuilder(128).append("],\"mutatedDocumentIds\":[");
        String separator = "";
        for (Value id : summary.mutatedIds()) {
            Json.append(out.append(separator), id);
            separator = ",";
            if (HTTP_IDS_PIECE_BYTES.isReachedBy(out.length())) {
                pieces.accept(utf8(out));
                out.setLength(0);
            }
        }
        Failure failure = summary.failure();
        Json.append(out.append("],\"error\":"), failure == null ? Value.Struct.EMPTY : failure.toValue());
        out.append(",\"warnings\":[");
        separator = "";
        for (Warning warning : summary.warnings()) {
            out.append(separator).append('{');
            if (warning.id() != null) {
                Json.append(out.append("\"_id\":"), warning.id());
                out.append(',');
            }
            Json.append(out.append("\"description\":"), Value.of(warning.description()));
            out.append('}');
            separator = ",";
        }
        pieces.accept(utf8(out.append("],\"totalWarningsCount\":")
                .append(summary.totalWarnings())
                .append('}')));
    }

    @Override
    public byte[] encode(Value value) {
        return Json.write(value).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] openList(Value.Struct members, String name, int count) {
        StringBuilder out = new StringBuilder(Json.write(members));
        out.setCharAt(out.length() - 1, ',');
        Json.append(out, Value.of(name));
        return utf8(out.append(":["));
    }

    @Override
    public void closeList(Consumer<byte[]> pieces) {
        pieces.accept(new byte[] {']', '}'});
    }

    private static byte[] utf8(StringBuilder text) {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
