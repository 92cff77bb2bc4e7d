package io.ibid.server.database;

import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The databases of a server. The main database belongs to whoever started the server, and stays open after it. Thread-safe. */
public final class Databases implements AutoCloseable {
    private static final Pattern IPV4_HOST = Pattern.compile("[0-9.]+(:[0-9]*)?");

    private final HostedDatabase main;
    /** By id, ignoring case, as host names and some file systems do. */
    private final Map<String, HostedDatabase> hosted = new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    private final List<PerDatabase<?>> features = new ArrayList<>();

    public Databases(OpenDatabase main) {
        this.main = new HostedDatabase(main);
        hosted.put(main.databaseId(), this.main);
    }

    /**
     * Gives each database, present and future, a state of a feature. States open in the order of these calls, so an opener may use earlier
     * ones. A state that is {@link AutoCloseable} is closed before its database.
     */
    public synchronized <T> PerDatabase<T> attach(Function<HostedDatabase, T> opener) {
        PerDatabase<T> feature = new PerDatabase<>(opener);
        features.add(feature);
        hosted.values().forEach(feature::openFor);
        return feature;
    }

    /** The database of requests that name none. */
    public HostedDatabase main() {
        return main;
    }

    /** All databases, ordered by id. */
    public List<HostedDatabase> all() {
        return List.copyOf(hosted.values());
    }

    public @Nullable HostedDatabase find(String id) {
        return hosted.get(id);
    }

    /** The database that the first label of a {@code Host} header names, if any. */
    public @Nullable HostedDatabase findByHost(@Nullable String host) {
        if (host == null) {
            return null;
        }
        int end = 0;
        while (end < host.length() && host.charAt(end) != '.' && host.charAt(end) != ':') {
            end++;
        }
        HostedDatabase named = find(host.substring(0, end));
        return named == null || IPV4_HOST.matcher(host).matches() ? null : named;
    }

    @Override
    public synchronized void close() {
        hosted.values().forEach(HostedDatabase::closeStates);
    }
}
