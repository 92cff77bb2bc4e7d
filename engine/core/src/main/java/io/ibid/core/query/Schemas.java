package io.ibid.core.query;

import io.ibid.core.query.preparation.CheckCondition;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.SchemaParser;

/** Reads the text of a schema. */
public final class Schemas {
    private Schemas() {}

    /** @throws QueryException if the text is invalid, with the position in it */
    public static DeclaredSchema parse(String text) {
        return SchemaParser.parse(
                text, (field, shape, condition) -> CheckCondition.validate(text, field, shape, condition));
    }
}
