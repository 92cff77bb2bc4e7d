package io.ibid.core.database;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.store.decision.Retention;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;

/**
 * The settings that the parameters imply for statements that begin now. Immutable; derived again after each change of a
 * parameter.
 *
 * @param options how statements are bound, unless the caller has options of its own
 * @param reading which documents they see
 * @param writing the limits of their writes
 */
public record StatementSettings(
        ParameterValues values, StatementOptions options, ReadSettings reading, WriteSettings writing) {

    static StatementSettings of(ParameterValues values, SyncEngine sync) {
        boolean strict = values.get(Catalogue.DQL_STRICT_MODE);
        Value selectStrict = values.get(Catalogue.DQL_SELECT_STRICT_MODE);
        StatementOptions options = new StatementOptions(
                strict,
                selectStrict instanceof Value.Bool(boolean own) ? own : strict,
                FieldType.valueOf(values.get(Catalogue.DQL_OBJECT_DEFAULT)),
                values.get(Catalogue.DQL_RESTRICT_SUBSCRIPTIONS),
                values.get(Catalogue.DQL_DEFAULT_DIRECTIVES) instanceof Value.Struct directives
                        ? directives
                        : Value.Struct.EMPTY,
                values.get(Catalogue.SCHEMA));
        ReadSettings reading = new ReadSettings(values.get(Catalogue.HIDE_HUSKED_DOCUMENTS));
        WriteSettings writing = new WriteSettings(
                reading,
                values.get(Catalogue.DOCUMENT_SIZE_SOFT_LIMIT_BYTES),
                values.get(Catalogue.DOCUMENT_SIZE_HARD_LIMIT_BYTES),
                sync.hintFields(),
                new Retention(values.get(Catalogue.EVICT_UNSYNCED_DOCUMENTS_MAX), sync.deliveries()));
        return new StatementSettings(values, options, reading, writing);
    }

    /** Returns the options for a caller that chooses the strict mode itself, such as an HTTP endpoint. */
    public StatementOptions options(boolean strict) {
        if (options.strict() == strict && options.selectStrict() == strict) {
            return options;
        }
        return new StatementOptions(
                strict,
                strict,
                options.objectDefault(),
                options.restrictSubscriptions(),
                options.directives(),
                options.schema());
    }
}
