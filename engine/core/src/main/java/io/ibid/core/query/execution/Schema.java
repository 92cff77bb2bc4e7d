package io.ibid.core.query.execution;

import io.ibid.core.query.data.IndexShape;

/**
 * The indexes of a database, for CREATE INDEX and DROP INDEX. A rejection is an
 * {@link io.ibid.core.error.IbidException} with the bare message, to which the statement adds the prefix and the
 * position.
 */
public interface Schema {

    /**
     * Returns whether a new index has entries for documents that lack its first key
     * ({@code dql_index_default_include_missing}).
     */
    boolean includesMissing();

    /**
     * Declares an index. It can be used once it is built, which happens after this returns.
     *
     * @param ifNotExists whether an existing index of that name on that collection is accepted, whatever its definition
     *     is
     * @throws io.ibid.core.error.IbidException {@code query/evaluation} if the name is taken
     */
    void create(IndexShape index, boolean ifNotExists);

    /**
     * Removes an index, whether it is built or not.
     *
     * @throws io.ibid.core.error.IbidException {@code query/evaluation} if no index has that name
     */
    void drop(String collection, String name, boolean ifExists);
}
