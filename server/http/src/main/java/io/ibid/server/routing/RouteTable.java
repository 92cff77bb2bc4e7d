package io.ibid.server.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** All routes of a server. It is filled before the server starts, and only read afterwards. */
public final class RouteTable {
    private static final String BOTH_VERSIONS = "v4|v5";

    private record Entry(Route route, List<String> pattern) {}

    private final List<Entry> entries = new ArrayList<>();

    /** The result of the search for each requested path that has no variables. */
    private final Map<List<String>, List<Route>> literalMatches = new ConcurrentHashMap<>();

    /**
     * Adds a route, or two if its path contains {@code v4|v5}. Of several routes that match a request, the first one
     * added serves it.
     */
    public void add(Route route) {
        literalMatches.clear();
        boolean isVersioned = route.path().contains(BOTH_VERSIONS);
        for (String version : isVersioned ? List.of("v4", "v5") : List.of("")) {
            String path = route.path().replace(BOTH_VERSIONS, version);
            entries.add(new Entry(
                    new Route(route.method(), path, route.rule(), route.scope(), route.handler(), route.errors()),
                    segments(path)));
        }
    }

    public List<Route> routes() {
        return entries.stream().map(Entry::route).toList();
    }

    /** Finds the first path that matches, and returns its routes of all methods. */
    List<Route> matching(List<String> segments) {
        List<Route> found = literalMatches.get(segments);
        if (found == null) {
            found = List.copyOf(search(segments));
            if (!found.isEmpty() && !found.getFirst().path().contains("{")) {
                literalMatches.put(List.copyOf(segments), found);
            }
        }
        return found;
    }

    private List<Route> search(List<String> segments) {
        List<Route> found = new ArrayList<>(2);
        for (Entry entry : entries) {
            if (found.isEmpty()
                    ? matches(entry.pattern(), segments)
                    : entry.route().path().equals(found.getFirst().path())) {
                found.add(entry.route());
            }
        }
        return found;
    }

    private static boolean matches(List<String> pattern, List<String> segments) {
        if (pattern.size() != segments.size()) {
            return false;
        }
        for (int i = 0; i < pattern.size(); i++) {
            if (!pattern.get(i).startsWith("{") && !pattern.get(i).equals(segments.get(i))) {
                return false;
            }
        }
        return true;
    }

    static List<String> segments(String path) {
        return List.of(path.substring(path.startsWith("/") ? 1 : 0).split("/", -1));
    }
}
