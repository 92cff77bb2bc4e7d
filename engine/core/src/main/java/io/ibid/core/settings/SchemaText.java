package io.ibid.core.settings;

import io.ibid.core.query.Schemas;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** The domain of the texts of valid schemas. An error has its position in that text, not in the statement. */
enum SchemaText implements Domain<DeclaredSchema> {
    ONLY;

    @Override
    public Value accept(String parameter, Value given) {
        if (!(given instanceof Value.Text(String text))) {
            throw refusal(parameter, given);
        }
        Schemas.parse(text);
        return given;
    }

    @Override
    public DeclaredSchema read(Value accepted) {
        return accepted instanceof Value.Text(String text) && !text.isEmpty()
                ? Schemas.parse(text)
                : DeclaredSchema.NONE;
    }

    @Override
    public @Nullable String warning(Value accepted) {
        return read(accepted).warning();
    }

    @Override
    public String text() {
        return "a string of definitions";
    }
}
