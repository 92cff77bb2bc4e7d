package io.ibid.transfer.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.ibid.core.value.RoundedNumbers;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.RecordLimit;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the tokens of a JSON file. Accepts comments and a comma after the last element, which people write. It
 * parses Python's NaN only to name it in an error.
 */
final class JsonTokens implements AutoCloseable {
    private final InputFile file;
    private final Warnings warnings;
    private final UnaryOperator<Value> wrappers;
    private final JsonParser parser;
    /** The line on which the current or the last record begins. */
    private long recordLine = 1;

    private long recordBytes;

    /**
     * Opens the file at its beginning.
     *
     * @param wrappers converts each object whose only name begins with a dollar sign
     */
    JsonTokens(InputFile file, Warnings warnings, UnaryOperator<Value> wrappers) {
        this.file = file;
        this.warnings = warnings;
        this.wrappers = wrappers;
        JsonFactory factory = Jackson.factory(RecordLimit.bytes())
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                .build();
        try {
            this.parser = factory.createParser(file.openText());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable); // nothing was read yet
        }
    }

    JsonTokens(InputFile file, Warnings warnings) {
        this(file, warnings, UnaryOperator.identity());
    }

    /** Moves to the next token, and returns it, or null at the end of the file. */
    @Nullable
    JsonToken next() {
        try {
            return parser.nextToken();
        } catch (IOException broken) {
            throw failure(broken, parser.currentLocation().getLineNr());
        }
    }

    /**
     * Inside an object, moves to the value of the next member and returns its name. Returns null at the object's end.
     */
    @Nullable
    String nextMember() {
        if (next() != JsonToken.FIELD_NAME) {
            return null;
        }
        String name = parser.getParsingContext().getCurrentName();
        next();
        return name;
    }

    boolean isAt(JsonToken token) {
        return parser.hasToken(token);
    }

    long line() {
        return parser.currentTokenLocation().getLineNr();
    }

    /** Moves to the last token of the current value, without keeping any of it. */
    void skip() {
        long line = line();
        try {
            parser.skipChildren();
        } catch (IOException broken) {
            throw failure(broken, line);
        }
    }

    /** Reads the value that begins at the current token, and stops at its last token. */
    Value record() {
        recordLine = line();
        recordBytes = 0;
        file.recordBudget().close();
        try {
            return value();
        } catch (IOException broken) {
            throw failure(broken, recordLine);
        }
    }

    /** Returns roughly the size of the last record in memory. */
    long recordBytes() {
        return recordBytes;
    }

    private Value value() throws IOException {
        spend(RecordLimit.VALUE_BYTES);
        return switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> {
                List<Value> elements = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(value());
                }
                yield new Value.Array(elements);
            }
            case VALUE_STRING -> Value.of(text(parser.getText()));
            case VALUE_NUMBER_INT -> integer();
            case VALUE_NUMBER_FLOAT -> floatingPoint();
            case VALUE_TRUE -> Value.TRUE;
            case VALUE_FALSE -> Value.FALSE;
            case VALUE_NULL -> Value.NULL;
            default -> throw new AssertionError("a value that begins with " + parser.currentToken());
        };
    }

    private Value object() throws IOException {
        spend(RecordLimit.VALUE_BYTES);
        Value.Struct.Builder builder = Value.Struct.builder();
        int members = 0;
        for (; parser.nextToken() == JsonToken.FIELD_NAME; members++) {
            String name = text(parser.currentName());
            parser.nextToken();
            builder.put(name, value());
        }
        Value.Struct object = builder.build();
        if (object.size() < members) {
            warn("repeated name", "an object has a duplicate key; the last value is used");
        }
        Value plain = object.size() == 1 && object.name(0).startsWith("$") ? wrappers.apply(object) : object;
        if (plain instanceof Value.Float(double number) && !Double.isFinite(number)) {
            throw notFinite(String.valueOf(number));
        }
        return plain;
    }

    private String text(String text) {
        spend(text.length());
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !Character.isSupplementaryCodePoint(text.codePointAt(i++))) {
                throw file.failure(line(), "a string has an unpaired surrogate escape");
            }
        }
        return text;
    }

    private Value integer() throws IOException {
        if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return Value.of(parser.getLongValue());
        }
        String digits = text(parser.getText());
        warn("long integer", "the integer " + Warnings.quote(digits) + " does not fit 64 bits, and is kept as a text");
        return Value.of(digits);
    }

    private Value floatingPoint() throws IOException {
        if (parser.isNaN() && !Character.isDigit(parser.getText().charAt(parser.getTextLength() - 1))) {
            throw notFinite(parser.getText());
        }
        double number = parser.getDoubleValue();
        if (!Double.isFinite(number)) {
            throw file.failure(line(), "the number " + Warnings.quote(parser.getText()) + " is too large for a float");
        }
        if (RoundedNumbers.isRounded(parser.getText())) {
            warn("rounded number", RoundedNumbers.warning("the number " + Warnings.quote(parser.getText())));
        }
        return Value.of(number);
    }

    private CommandFailure notFinite(String number) {
        return file.failure(
                line(), "a document cannot hold the number " + number + "; write null or a string in its place");
    }

    private void spend(long bytes) {
        recordBytes += bytes;
        if (RecordLimit.isExceededBy(recordBytes)) {
            throw tooLarge();
        }
        file.recordBudget().charge(bytes);
    }

    private CommandFailure tooLarge() {
        return file.failure(
                recordLine, RecordLimit.problem() + "; if it wraps a list of records, name the list with --records");
    }

    private void warn(String topic, String sentence) {
        warnings.add(topic, () -> file.at(line(), sentence));
    }

    /**
     * Converts the parser's exception.
     *
     * @param valueLine the line on which the value that failed to parse begins
     */
    private CommandFailure failure(IOException broken, long valueLine) {
        if (!(broken instanceof JsonProcessingException syntax)) {
            return file.failure(valueLine, String.valueOf(broken.getMessage()));
        }
        String problem = Jackson.problem(syntax);
        if (syntax instanceof StreamConstraintsException) {
            return problem.startsWith("String") ? tooLarge() : file.failure(valueLine, problem);
        }
        if (problem.startsWith("Unexpected end-of-input")) {
            return file.failure(valueLine, "Not JSON: the file ends in the middle of a value");
        }
        // The parser notices an unfinished line only on the next line.
        long line =
                file.name().isJsonLines() ? valueLine : parser.currentLocation().getLineNr();
        return file.failure(line, "Not JSON: " + problem);
    }

    @Override
    public void close() {
        try {
            parser.close();
        } catch (IOException unclosable) {
            throw CommandFailure.failure("cannot close " + file.name() + ": " + unclosable.getMessage());
        }
    }
}
