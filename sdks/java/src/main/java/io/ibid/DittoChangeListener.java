package io.ibid;

import io.ibid.legacy.KotlinCallback;
import org.jspecify.annotations.Nullable;

/** Receives the latest result of an observed query. The listener may keep the result and its items. */
@FunctionalInterface
@SuppressWarnings("FunctionalInterfaceMethodChanged") // does the same and returns nothing
public interface DittoChangeListener extends KotlinCallback<DittoQueryResult> {
    void onChange(DittoQueryResult result) throws Exception;

    /** Calls {@link #onChange}, and returns null. */
    @Override
    default @Nullable Object invoke(DittoQueryResult result) throws Exception {
        onChange(result);
        return null;
    }
}
