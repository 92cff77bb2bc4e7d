package io.ibid.peer.corpus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the corpus. A statement that fails must leave everything as it was. */
@Tag("slow")
class CorpusTest {
    private static final Pattern GENERATED = Pattern.compile("\"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\"");

    private static final Pattern PLACE = Pattern.compile("\\(line (\\d+), column (\\d+)\\)$");

    private final List<String> wrong = new ArrayList<>();
    private int cases;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lexical.txt",
                "values.txt",
                "expressions.txt",
                "functions.txt",
                "select.txt",
                "writing.txt",
                "mistakes.txt",
                "traps.txt",
                "results.txt",
                "cars.txt",
                "changes.txt",
                "joins.txt",
                "subqueries.txt",
                "server.txt",
                "schema.txt",
                "reference/schema.md",
                "reference/dql.md",
                "reference/traps.md",
                "reference/values.md",
                "reference/saving.md",
                "guide/reading-and-writing.md",
                "guide/modelling.md",
                "guide/schema-changes.md",
                "guide/search.md",
            })
    void the_statements_answer_what_the_corpus_says(String name) {
        CorpusFile file = CorpusFile.read(name);
        for (CorpusFile.Chapter chapter : file.chapters()) {
            try (OpenDatabase database = open(name.equals("server.txt"))) {
                chapter.cases().forEach(it -> check(database, name, it));
            }
        }
        if (!wrong.isEmpty()) {
            fail(String.join("\n", wrong));
        }
        assertThat(cases).isPositive();
    }

    private static OpenDatabase open(boolean server) {
        return OpenDatabase.open(new DatabaseOptions(null, "corpus", Profile.SMALL, server, 2, new TreeMap<>()));
    }

    private void check(OpenDatabase database, String name, CorpusFile.Case it) {
        boolean fails = it.expected().getFirst().startsWith("✗");
        String before = fails ? everything(database) : "";
        List<String> actual = answer(database, it);
        if (!actual.equals(it.expected())) {
            wrong.add(name + ":" + it.line() + "\n" + it.statement() + "\nexpected:\n"
                    + String.join("\n", it.expected()) + "\nactual:\n" + String.join("\n", actual) + "\n");
        }
        if (fails && !everything(database).equals(before)) {
            wrong.add(name + ":" + it.line() + "\n" + it.statement() + "\nfailed and changed something");
        }
        cases++;
    }

    private static List<String> answer(OpenDatabase database, CorpusFile.Case it) {
        List<String> answer = new ArrayList<>();
        boolean isSchema = CorpusFile.isSchema(it.statement());
        String statement = isSchema ? "ALTER SYSTEM SET schema = :text" : it.statement();
        Value.Struct arguments = isSchema
                ? Value.Struct.EMPTY.with("text", Value.of(it.statement()))
                : (Value.Struct) Json.parse(it.arguments());
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.STANDARD)) {
            if (!isSchema) {
                execution.rest().forEach(row -> answer.add("→ " + Json.write(row.value())));
            }
            execution.mutatedIds().forEach(id -> answer.add("→ " + shown(id)));
            if (answer.isEmpty()) {
                answer.add("∅");
            }
            execution.warnings().forEach(warning -> answer.add("⚠ " + warning.description()));
        } catch (IbidException e) {
            List<String> message = String.valueOf(e.getMessage()).lines().toList();
            answer.clear();
            answer.add("✗ " + e.code().text() + " " + message.getFirst());
            if (!pointsAtItsPlace(message, it.statement())) {
                answer.addAll(message);
            }
        }
        return answer;
    }

    /**
     * Returns whether the error message shows the position that it names: an excerpt of the line, with a caret below
     * it.
     */
    private static boolean pointsAtItsPlace(List<String> message, String statement) {
        Matcher place = PLACE.matcher(message.getFirst());
        if (!place.find()) {
            return message.size() == 1 && !message.getFirst().isEmpty();
        }
        List<String> lines = (statement + "\n ").lines().toList();
        String line = lines.get(Integer.parseInt(place.group(1)) - 1);
        int column = Integer.parseInt(place.group(2)) - 1;
        int caret = message.getLast().indexOf('^');
        String after = line.substring(line.offsetByCodePoints(0, column));
        String shown = message.get(1);
        String pointed = shown.substring(Math.min(shown.length(), shown.offsetByCodePoints(0, caret)));
        return message.size() == 3
                && message.getLast().strip().equals("^")
                && after.startsWith(pointed)
                && pointed.isEmpty() == after.isEmpty();
    }

    /** Masks generated ids, which differ from run to run. */
    private static String shown(Value id) {
        String json = Json.write(id);
        return GENERATED.matcher(json).matches() ? "\"generated\"" : json;
    }

    /** All documents, parameters and indexes, and the newest commit. */
    private static String everything(OpenDatabase database) {
        StringBuilder all = new StringBuilder().append(database.publishedCommit());
        all.append(rows(database, "SHOW ALL")).append(rows(database, "SELECT * FROM system:indexes"));
        for (Value.Struct collection : rows(database, "SELECT name FROM system:collections")) {
            String quoted = ((Value.Text) collection.get("name")).value().replace("`", "``");
            all.append(collection).append(rows(database, DeclaredSchema.UNDECLARED + "SELECT * FROM `" + quoted + "`"));
        }
        return all.toString();
    }

    private static List<Value.Struct> rows(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> row.value()).toList();
        }
    }
}
