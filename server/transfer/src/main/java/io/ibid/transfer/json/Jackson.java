package io.ibid.transfer.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.util.regex.Pattern;

/** Adapts Jackson's streaming parser to documents, and its messages to users. */
public final class Jackson {
    /** Jackson's advice to programmers, at the end of its messages. */
    private static final Pattern ADVICE = Pattern.compile("(?s)( \\(for |: enable `|, from `| \\(start marker).*");

    private Jackson() {}

    /** Returns a parser factory for field names that are data, and may be as many and as long as strings. */
    public static JsonFactoryBuilder factory(int textLengthMax) {
        return new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(textLengthMax)
                        .maxNameLength(textLengthMax)
                        .build());
    }

    /** Describes a syntax error, without its position. */
    public static String problem(JsonProcessingException syntax) {
        String problem = ADVICE.matcher(syntax.getOriginalMessage()).replaceFirst("");
        return syntax instanceof StreamConstraintsException ? problem + ")" : problem;
    }
}
