package io.ibid;

/** Receives the latest result of an observed query, and its diff from the previously delivered result. */
@FunctionalInterface
public interface DittoChangeListenerWithDiff {
    void onChange(DittoQueryResult result, DittoDiff diff) throws Exception;
}
