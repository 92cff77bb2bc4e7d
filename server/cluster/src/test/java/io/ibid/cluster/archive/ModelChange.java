package io.ibid.cluster.archive;

import java.time.Instant;
import java.util.Set;

/**
 * A write in the model of an archive. Each visible one leaves a trace, so the contents of a database tell which it has.
 *
 * @param number orders all changes of a scenario
 * @param database the id of its database and how often that was dropped before, such as {@code north.0}
 * @param subject the database that is created or dropped, named likewise
 * @param time the true time before the write
 * @param isSkewed whether the server's clock showed another time
 * @param commit the newest commit of its database afterwards
 */
record ModelChange(int number, Kind kind, String database, String subject, Instant time, boolean isSkewed, long commit)
        implements Comparable<ModelChange> {
    static final String MAIN = ArchivedServer.MAIN + ".0";

    enum Kind {
        ORDER,
        /** Deletes all orders, and inserts one. */
        DELETION,
        KEY,
        ATTACHMENT,
        CREATION,
        DROP,
        /** A change that a server may make of its own accord, at this time or later. */
        INVISIBLE
    }

    static String idOf(String database) {
        return database.substring(0, database.indexOf('.'));
    }

    void applyTo(Set<String> contents) {
        switch (kind) {
            case ORDER -> contents.add("order " + number);
            case DELETION -> {
                contents.removeIf(item -> item.startsWith("order "));
                contents.add("order " + number);
            }
            case KEY -> contents.add("key " + number);
            case ATTACHMENT -> contents.add("attachment " + number);
            case CREATION -> contents.add("database " + subject);
            case DROP -> {
                contents.remove("database " + subject);
                contents.add("dropped " + subject);
            }
            case INVISIBLE -> {}
        }
    }

    @Override
    public int compareTo(ModelChange other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return "#" + number;
    }
}
