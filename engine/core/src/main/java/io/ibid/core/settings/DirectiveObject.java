package io.ibid.core.settings;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.preparation.DirectiveReader;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The domain of objects with valid planner directives. They are checked here, because an invalid one would make every
 * later statement fail.
 */
enum DirectiveObject implements Domain<Value> {
    ONLY;

    @Override
    public Value accept(String parameter, Value given) {
        if (!(given instanceof Value.Struct directives)) {
            throw refusal(parameter, given);
        }
        try {
            DirectiveReader.check(directives);
        } catch (QueryException refused) {
            throw new IbidException(refused.code(), refused.bareText(), refused);
        }
        return given;
    }

    @Override
    public Value read(Value accepted) {
        return accepted;
    }

    /** Each statement repeats this warning, but the person who has set the parameter may not see those. */
    @Override
    public @Nullable String warning(Value accepted) {
        return accepted instanceof Value.Struct directives
                ? DirectiveReader.check(directives).stream()
                        .map(Warning::description)
                        .findFirst()
                        .orElse(null)
                : null;
    }

    @Override
    public String text() {
        return "an object";
    }
}
