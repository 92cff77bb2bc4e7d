package io.ibid.core.query.syntax;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Parses the text of a schema: definitions of collections, separated by semicolons. */
public final class SchemaParser {
    /** The length of the longest schema, in UTF-8. */
    public static final int BYTES_MAX = 256 * 1024;

    /** The reason why other checks are rejected. */
    public static final String ONLY_OWN_REGISTER =
            "a CHECK may name only its own register, because a merge of valid concurrent writes can break any other check";

    private SchemaParser() {}

    /** Rejects the conditions that cannot be the CHECK of a field. */
    public interface CheckValidator {
        void validate(String field, FieldShape shape, Expression condition);
    }

    /** @throws QueryException {@code query/invalid} with the position in the text */
    public static DeclaredSchema parse(String text, CheckValidator checks) {
        if (text.length() > BYTES_MAX || text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw QueryException.withoutPosition(
                    ErrorCode.QUERY_INVALID, "the schema is longer than 256 KiB (" + BYTES_MAX + " bytes)");
        }
        TokenReader in = new TokenReader(text, true, Parser.SHALLOW);
        DefinitionParser definitions = new DefinitionParser(in, new ExpressionParser(in), checks);
        Map<String, FieldShape> collections = new LinkedHashMap<>();
        while (!in.is(TokenKind.END_OF_TEXT)) {
            in.expect(TokenKind.COLLECTION);
            int at = in.at();
            String name = in.freeName();
            if (name.isEmpty()) {
                throw in.errorAt(at, "the name of a collection is empty");
            }
            if (name.startsWith("__") || in.is(TokenKind.COLON)) {
                throw in.errorAt(at, "a schema declares neither namespaces nor system collections");
            }
            if (collections.put(name, definitions.document()) != null) {
                throw in.errorAt(at, "the collection " + name + " is defined twice");
            }
            if (!in.is(TokenKind.END_OF_TEXT)) {
                in.expect(TokenKind.SEMICOLON);
            }
        }
        return new DeclaredSchema(text, collections);
    }
}
