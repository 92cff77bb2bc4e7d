package io.ibid.core.query.plan;

import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;

/**
 * The settings that a statement is bound with. Together with its text, they are the key under which it can be cached.
 *
 * @param strict whether writes use strict mode ({@code dql_strict_mode})
 * @param selectStrict whether reads use strict mode; equals {@code strict} if {@code dql_select_strict_mode} is null
 * @param objectDefault {@code dql_object_default}; has an effect only if {@code strict} is on and {@code selectStrict}
 *     is off
 * @param restrictSubscriptions whether LIMIT and ORDER BY are rejected in subscriptions
 * @param directives the defaults that a statement's own directives override ({@code dql_default_directives})
 * @param schema the declared collections ({@code schema})
 */
public record StatementOptions(
        boolean strict,
        boolean selectStrict,
        FieldType objectDefault,
        boolean restrictSubscriptions,
        Value.Struct directives,
        DeclaredSchema schema) {

    /** Strict mode off, as in version 5. */
    public static final StatementOptions FLEXIBLE = new StatementOptions(false);

    /** Strict mode on, as at the HTTP endpoint of version 4. */
    public static final StatementOptions STRICT = new StatementOptions(true);

    public StatementOptions(boolean strict) {
        this(strict, strict, FieldType.REGISTER, true);
    }

    public StatementOptions(
            boolean strict, boolean selectStrict, FieldType objectDefault, boolean restrictSubscriptions) {
        this(strict, selectStrict, objectDefault, restrictSubscriptions, Value.Struct.EMPTY);
    }

    public StatementOptions(
            boolean strict,
            boolean selectStrict,
            FieldType objectDefault,
            boolean restrictSubscriptions,
            Value.Struct directives) {
        this(strict, selectStrict, objectDefault, restrictSubscriptions, directives, DeclaredSchema.NONE);
    }

    public StatementOptions withSchema(DeclaredSchema declared) {
        return new StatementOptions(strict, selectStrict, objectDefault, restrictSubscriptions, directives, declared);
    }
}
