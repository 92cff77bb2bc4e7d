package io.ibid.core.store.check;

/**
 * One problem of a store.
 *
 * @param table the name of the entry's table, such as {@code documents}
 * @param key the entry's key: the table's letter and the rest in hexadecimal, followed by its document if that is known
 * @param problem what is wrong with the entry
 */
public record Finding(String table, String key, String problem) {

    @Override
    public String toString() {
        return table + ": " + key + ": " + problem;
    }
}
