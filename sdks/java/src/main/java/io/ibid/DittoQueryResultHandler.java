package io.ibid;

/** Turns a result into another value. It may keep the result and its items. */
@FunctionalInterface
public interface DittoQueryResultHandler<R> {
    R onResult(DittoQueryResult result) throws Exception;
}
