package io.ibid.core.query.data;

import io.ibid.core.query.schema.Misfit;

/** Receives the values that a statement has read as MISSING, because they do not fit their declarations. */
@FunctionalInterface
public interface MisfitListener {
    MisfitListener NONE = (document, misfit) -> {};

    void hidden(Row document, Misfit misfit);
}
