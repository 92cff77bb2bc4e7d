package io.ibid.core.query.execution;

import io.ibid.core.value.Value;

/** The functions with side effects that {@code EXECUTE FUNCTION} calls. Each returns the statement's one row. */
@FunctionalInterface
public interface Procedures {

    /**
     * {@code system_request_support_bundle}: builds and stores a support bundle.
     *
     * @param metadata named strings for the bundle's attachment
     * @throws io.ibid.core.error.IbidException if the request is rejected or fails
     */
    Value.Struct requestSupportBundle(Value.Struct metadata);
}
