package io.ibid.cli.shell;

import java.io.IOException;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;

/** Reads input from the user at a terminal, with editing, history and completion. An error does not end the shell. */
final class Prompt {
    private static final String FIRST = "ibid> ";
    private static final String NEXT = "  ... ";

    private final Terminal terminal;
    private final Session session;
    private final Vocabulary vocabulary;
    private final LineReader reader;
    private boolean isWarned;

    Prompt(Terminal terminal, Session session, TerminalScreen screen, HistoryFile history) {
        this.terminal = terminal;
        this.session = session;
        this.vocabulary = new Vocabulary(session.client());
        LineReaderBuilder builder = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("ibid")
                .parser(new ShellParser())
                .completer(new ShellCompleter(session, vocabulary))
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, NEXT)
                .variable(LineReader.LIST_MAX, 200)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.CASE_INSENSITIVE, true)
                .option(LineReader.Option.INSERT_TAB, false);
        if (screen.isColourful()) {
            builder.highlighter(new StatementColours());
        }
        history.attach(builder);
        this.reader = builder.build();
    }

    /** Reads and runs input until the user exits. */
    void run() throws IOException {
        terminal.handle(Terminal.Signal.INT, signal -> session.interrupt());
        while (!session.isOver()) {
            String entry;
            try {
                entry = reader.readLine(FIRST);
            } catch (UserInterruptException interrupted) {
                discarded(interrupted.getPartialLine());
                continue;
            } catch (EndOfFileException left) {
                break;
            }
            for (String part : Entry.parts(entry)) {
                if (!session.run(part) || session.isOver()) {
                    break;
                }
            }
            vocabulary.clear();
            terminal.flush();
        }
        reader.getHistory().save();
    }

    /** Handles Ctrl-C, which discards the input. On an empty line the user may want to exit, so this shows how. */
    private void discarded(String typed) {
        if (typed.isBlank() && !isWarned) {
            isWarned = true;
            terminal.writer().println("Press Ctrl-D to exit.");
            terminal.flush();
        }
    }
}
