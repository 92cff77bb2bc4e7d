package io.ibid.cli.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.json.Jackson;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON response to a statement, read member by member, so that its rows are never in memory together. The members
 * before the rows are known immediately, and the members after them once the last row has been read.
 */
final class Envelope implements AutoCloseable {
    /** The maximum number of values and characters in one row, and in all other members together. */
    static final int SIZE_MAX = 16 << 20;

    private static final JsonFactory JSON = Jackson.factory(SIZE_MAX).build();

    private final Cancellation cancellation;
    private final JsonParser parser;
    private final Map<String, Value> members = new HashMap<>();
    private boolean isInRows;
    private long size;

    /** Takes ownership of the stream, and reads up to the first row. */
    Envelope(InputStream body, Cancellation cancellation) {
        this.cancellation = cancellation;
        try {
            this.parser = JSON.createParser(body);
            require(parser.nextToken() == JsonToken.START_OBJECT, "it is not a JSON object");
            readMembers();
        } catch (IOException broken) {
            throw failure(broken);
        }
    }

    /** Returns a member other than the rows, or MISSING if it is absent or has not been read yet. */
    Value get(String name) {
        return members.getOrDefault(name, Value.MISSING);
    }

    /** Returns the next row, or null after the last one. */
    Value.@Nullable Struct next() {
        size = 0;
        try {
            if (isInRows && parser.hasToken(JsonToken.END_OBJECT) && parser.nextToken() == JsonToken.END_ARRAY) {
                readMembers();
            }
            if (!isInRows) {
                return null;
            }
            require(parser.hasToken(JsonToken.START_OBJECT), "a row is not an object");
            return object();
        } catch (IOException broken) {
            throw failure(broken);
        }
    }

    /** Reads up to the first row, or to the end of a response that has no further row. */
    private void readMembers() throws IOException {
        isInRows = false;
        while (!isInRows && parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = text();
            if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("items")) {
                isInRows = parser.nextToken() != JsonToken.END_ARRAY;
            } else {
                members.put(name, value());
            }
        }
    }

    private Value value() throws IOException {
        grow(1);
        return switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> {
                List<Value> elements = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(value());
                }
                yield new Value.Array(elements);
            }
            case VALUE_STRING -> Value.of(text());
            case VALUE_NUMBER_INT -> Value.of(parser.getLongValue());
            case VALUE_NUMBER_FLOAT -> Value.of(parser.getDoubleValue());
            case VALUE_NULL -> Value.NULL;
            default -> Value.of(parser.getBooleanValue());
        };
    }

    private Value.Struct object() throws IOException {
        Value.Struct.Builder fields = Value.Struct.builder();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = text();
            parser.nextToken();
            fields.put(name, value());
        }
        return fields.build();
    }

    private String text() throws IOException {
        grow(parser.getTextLength());
        return parser.getText();
    }

    private void grow(int amount) throws IOException {
        size += amount;
        require(size <= SIZE_MAX, "a value is larger than 16 MiB");
    }

    private void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new JsonParseException(parser, problem);
        }
    }

    private CommandFailure failure(IOException broken) {
        if (cancellation.isRequested()) {
            return cancelled();
        }
        if (broken instanceof JsonProcessingException syntax) {
            String line = syntax.getLocation() == null
                    ? ""
                    : ", line " + syntax.getLocation().getLineNr();
            return CommandFailure.failure("cannot parse the server's response" + line + ": " + Jackson.problem(syntax));
        }
        return CommandFailure.failure("the connection broke in the middle of the response: " + broken.getMessage());
    }

    static CommandFailure cancelled() {
        return CommandFailure.failure("The statement was cancelled");
    }

    @Override
    public void close() {
        try {
            parser.close();
        } catch (IOException leftOpen) {
            throw new UncheckedIOException(leftOpen);
        }
    }
}
