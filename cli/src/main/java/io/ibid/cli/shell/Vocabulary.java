package io.ibid.cli.shell;

import io.ibid.cli.client.StatementClient;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.TokenKind;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The words that can be completed: those of the language, the collections, and their fields. The fields come from the
 * schema, and from a sample of documents. Results are cached for a few seconds, or until the next entry. A
 * database that does not respond quickly offers no completions.
 */
final class Vocabulary {
    private static final int SAMPLE = 50;
    private static final int PATHS_MAX = 500;
    private static final int DEPTH_MAX = 3;
    private static final long KEPT_MS = 10_000;
    private static final long PATIENCE_MS = 1_500;
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private static final SortedSet<String> KEYWORDS = new TreeSet<>();
    private static final SortedSet<String> RESERVED = new TreeSet<>();

    static {
        Arrays.stream(TokenKind.values()).filter(TokenKind::isKeyword).forEach(kind -> {
            KEYWORDS.add(kind.name());
            if (kind.isReserved()) {
                RESERVED.add(kind.name());
            }
        });
    }

    private record Kept(long untilNs, List<String> words) {}

    private final StatementClient client;
    private final SortedMap<String, Kept> keptByQuery = new TreeMap<>();

    Vocabulary(StatementClient client) {
        this.client = client;
    }

    static SortedSet<String> keywords() {
        return KEYWORDS;
    }

    static List<String> functions() {
        return Functions.names();
    }

    /** Returns all collections as they are written in a statement, with the system collections last. */
    List<String> collections() {
        return kept("collections", () -> {
            Set<String> names = new LinkedHashSet<>();
            schema().collections().keySet().forEach(name -> names.add(written(name)));
            rows("SELECT name FROM system:collections").forEach(row -> names.add(written(text(row, "name"))));
            rows("SELECT name FROM system:all_collections").stream()
                    .map(row -> text(row, "name"))
                    .filter(name -> !name.startsWith("__") && !names.contains(written(name)))
                    .forEach(name -> names.add("system:" + name));
            return List.copyOf(names);
        });
    }

    /** Returns a collection's declared paths and those in a sample, as they are written in a statement. */
    List<String> paths(String collection) {
        return kept("fields " + collection, () -> {
            TreeSet<String> paths = new TreeSet<>();
            String from = collection.startsWith("system:") ? collection : Names.quoted(collection);
            rows("SELECT * FROM " + from + " LIMIT " + SAMPLE).forEach(row -> addPaths(paths, "", row, 1));
            FieldShape declared = schema().collections().get(collection);
            if (declared != null) {
                paths.add(FieldShape.ID);
                addDeclaredPaths(paths, "", declared);
            }
            return List.copyOf(paths);
        });
    }

    /** Clears the cache, since an entry may have changed the schema or the documents. */
    void clear() {
        keptByQuery.clear();
    }

    private DeclaredSchema schema() {
        try {
            return withinPatience(client::schema);
        } catch (IbidException | CommandFailure unavailable) {
            return DeclaredSchema.NONE; // completion still offers the names in the documents
        }
    }

    private static void addDeclaredPaths(SortedSet<String> paths, String prefix, FieldShape object) {
        object.fields().forEach((name, field) -> {
            paths.add(prefix + written(name));
            addDeclaredPaths(paths, prefix + written(name) + ".", field);
        });
    }

    private static void addPaths(SortedSet<String> paths, String prefix, Value.Struct fields, int depth) {
        for (int i = 0; i < fields.size() && paths.size() < PATHS_MAX; i++) {
            String path = prefix + written(fields.name(i));
            paths.add(path);
            if (depth < DEPTH_MAX && fields.value(i) instanceof Value.Struct inner) {
                addPaths(paths, path + ".", inner, depth + 1);
            }
        }
    }

    /** Returns a name, in backticks if it needs them. */
    static String written(String name) {
        boolean isPlain =
                PLAIN_NAME.matcher(name).matches() && !RESERVED.contains(name.toUpperCase(java.util.Locale.ROOT));
        return isPlain ? name : '`' + name.replace("`", "``") + '`';
    }

    private static String text(Value.Struct row, String name) {
        return row.get(name) instanceof Value.Text text ? text.value() : "";
    }

    private interface Query {
        List<String> run();
    }

    private List<String> kept(String name, Query query) {
        Kept kept = keptByQuery.get(name);
        if (kept == null || kept.untilNs() - System.nanoTime() < 0) {
            List<String> words;
            try {
                // The line editor prints a completion unescaped, so names with control characters are dropped.
                words = query.run().stream()
                        .filter(word -> Printable.line(word).equals(word))
                        .toList();
            } catch (IbidException | CommandFailure unavailable) {
                words = List.of(); // completion stays silent; the next statement reports the failure
            }
            kept = new Kept(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KEPT_MS), words);
            keptByQuery.put(name, kept);
        }
        return kept.words();
    }

    private List<Value.Struct> rows(String statement) {
        return withinPatience(cancellation -> {
            List<Value.Struct> rows = new ArrayList<>();
            try (StatementResult result = client.execute(statement, Value.Struct.EMPTY, cancellation)) {
                Value.Struct row;
                while ((row = result.next()) != null) {
                    rows.add(row);
                }
            }
            return rows;
        });
    }

    private static <T> T withinPatience(Function<Cancellation, T> request) {
        Cancellation cancellation = new Cancellation();
        Thread patience = Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(PATIENCE_MS);
                cancellation.request();
            } catch (InterruptedException cancelled) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            return request.apply(cancellation);
        } finally {
            patience.interrupt();
        }
    }
}
