package io.ibid.cli.shell;

import io.ibid.cli.terminal.TerminalFeedback;
import io.ibid.transfer.ExportFormat;
import io.ibid.transfer.Exporter;
import io.ibid.transfer.Feedback;
import io.ibid.transfer.ImportOptions;
import io.ibid.transfer.Importer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code .import} and {@code .export}. */
final class Transfer {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");

    private Transfer() {}

    static void importFile(Session session, String rest) {
        List<String> words = words(rest);
        if (words.isEmpty() || words.size() > 2) {
            throw DotCommands.usage(".import FILE [COLLECTION]");
        }
        Importer importer = new Importer(
                path(words.get(0)),
                ImportOptions.into(words.size() == 2 ? words.get(1) : null),
                feedback(session, true),
                session.client().isEncrypted());
        session.screen().out().println(importer.run(session::client));
    }

    static void exportFile(Session session, String rest) {
        List<String> words = words(rest);
        if (words.isEmpty() || words.size() > 2) {
            throw DotCommands.usage(".export FILE [COLLECTION]");
        }
        String collection = words.size() == 2 ? words.get(1) : null;
        boolean isScreen = words.get(0).equals("-");
        // Documents that are printed to the screen would mix with the progress bar.
        Exporter exporter = new Exporter(session.client(), collection, "", feedback(session, !isScreen));
        if (isScreen) {
            exporter.write(session.screen().out(), true, collection == null ? ExportFormat.IBID : ExportFormat.JSONL);
        } else {
            Path file = path(words.get(0));
            session.screen().out().println(exporter.write(file, ExportFormat.of(file, collection == null), false));
        }
    }

    private static Feedback feedback(Session session, boolean mayShowProgress) {
        return new TerminalFeedback(
                session.screen().err(), mayShowProgress && session.screen().isInteractive(), session.cancellation());
    }

    /** Parses a path, and expands a leading tilde as a Unix shell would. */
    private static Path path(String text) {
        return text.startsWith("~/")
                ? Path.of(System.getProperty("user.home")).resolve(text.substring(2))
                : Path.of(text);
    }

    /** Splits a line into words. Quotes group a word that contains blanks. */
    static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            for (int group = 1; group <= 3; group++) {
                if (matcher.group(group) != null) {
                    words.add(matcher.group(group));
                }
            }
        }
        return words;
    }
}
