package io.ibid;

import io.ibid.serialization.DittoCborSerializable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs statements. Implemented by the store and by transactions. */
public interface DittoQueryExecuting {

    /** Runs a statement without arguments. */
    CompletionStage<?> execute(String query);

    /** Runs a statement. */
    CompletionStage<?> execute(String query, DittoCborSerializable.@Nullable Dictionary arguments);
}
