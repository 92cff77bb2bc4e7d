package io.ibid.server.database;

import java.util.function.Function;

/**
 * The state that one feature keeps for each database; see {@link Databases#attach}.
 *
 * @param <T> the state
 */
public final class PerDatabase<T> {
    private final Function<HostedDatabase, T> opener;

    PerDatabase(Function<HostedDatabase, T> opener) {
        this.opener = opener;
    }

    void openFor(HostedDatabase database) {
        database.addState(this, opener.apply(database));
    }

    @SuppressWarnings("unchecked") // only openFor stores a state under this key
    public T of(HostedDatabase database) {
        return (T) database.state(this);
    }
}
