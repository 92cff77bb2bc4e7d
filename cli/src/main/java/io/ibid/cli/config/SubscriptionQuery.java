package io.ibid.cli.config;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of {@code --subscribe}: a query and the values of its parameters. */
public record SubscriptionQuery(String query, Value.Struct arguments) {
    /** Reads a query, or a JSON object with {@code query} and {@code args}. */
    public static final class Converter implements ITypeConverter<SubscriptionQuery> {
        private static final String EXPECTED =
                "expected a query, or an object with the text 'query' and the object 'args'";

        @Override
        public SubscriptionQuery convert(String text) {
            if (!text.stripLeading().startsWith("{")) {
                return new SubscriptionQuery(text, Value.Struct.EMPTY);
            }
            try {
                if (Json.parse(text) instanceof Value.Struct fields
                        && fields.get("query") instanceof Value.Text(String query)) {
                    if (fields.size() == 1) {
                        return new SubscriptionQuery(query, Value.Struct.EMPTY);
                    }
                    if (fields.size() == 2 && fields.get("args") instanceof Value.Struct arguments) {
                        return new SubscriptionQuery(query, arguments);
                    }
                }
            } catch (MalformedException malformed) {
                throw new TypeConversionException(EXPECTED + ": " + malformed.getMessage());
            }
            throw new TypeConversionException(EXPECTED);
        }
    }
}
