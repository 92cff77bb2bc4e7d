package io.ibid.core.crdt;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;

/**
 * Receives the typed fields of an inserted document one by one, in any order: an {@link Edit} writes them, an
 * {@link InitialContent} collects them.
 *
 * <p>Every path has 1 to {@code FIELD_PATH_KEYS} keys; a deeper one is rejected with {@code store/crdt}.
 */
public sealed interface FieldWriter permits Edit, InitialContent {

    /** Sets a register. */
    void set(Path path, Value value);

    /** Creates a map, which may be empty. A map that gets fields does not need this call. */
    void map(Path path);

    /** Sets an attachment token. */
    void attachment(Path path, Value.Struct token);

    /** Gives a counter a number. That is a RESTART, except after {@link Edit#create}. */
    void counter(Path path, long value);

    /** Makes a PN counter show this number, an Int or a finite Float, by adding its difference to the present sum. */
    void pnSet(Path path, Value number);
}
