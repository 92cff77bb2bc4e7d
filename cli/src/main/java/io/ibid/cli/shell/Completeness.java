package io.ibid.cli.shell;

import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import java.util.List;

/**
 * Decides whether the input so far can be run. A statement that writes waits for its semicolon:
 * {@code DELETE FROM cars} is complete, but its WHERE may follow on the next line. Any other statement runs as soon as
 * it is complete, or after an empty line, so that its error is shown.
 */
final class Completeness {
    private Completeness() {}

    static boolean isComplete(String entry) {
        List<String> parts = Entry.parts(entry);
        if (parts.isEmpty()) {
            StatementText.Found found = StatementText.scan(entry, 0);
            return found.closedTo() == entry.length()
                    && (entry.isBlank() || found.semicolon() >= 0 || entry.endsWith("\n"));
        }
        String last = parts.getLast();
        StatementText.Found found = StatementText.scan(last, 0);
        if (last.startsWith(".") || found.semicolon() >= 0) {
            return true;
        }
        if (found.closedTo() < last.length() || StatementText.writes(last)) {
            return false;
        }
        return entry.endsWith("\n") || !lacksItsEnd(last, found.codeEnd());
    }

    private static boolean lacksItsEnd(String text, int codeEnd) {
        try {
            return Parser.parse(text) instanceof Command.Select select && lacksFrom(select);
        } catch (QueryException broken) {
            // The parser places an error about a missing part directly after the last token.
            String code = text.substring(0, codeEnd);
            int lineStart = code.lastIndexOf('\n') + 1;
            int line = (int) code.lines().count();
            int column = code.codePointCount(lineStart, code.length()) + 1;
            return new QueryException.Place(line, column).equals(broken.place());
        }
    }

    /**
     * Returns whether a FROM must still follow. {@code SELECT 1 + 1} needs none, but a projection that names fields
     * does.
     */
    private static boolean lacksFrom(Command.Select select) {
        return select.from() == null
                && select.projections().stream()
                        .anyMatch(projection -> !(projection instanceof Command.Projection.Column column)
                                || Trees.any(column.expression(), part -> part instanceof Expression.Names));
    }
}
