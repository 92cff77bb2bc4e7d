package io.ibid.cli;

import io.ibid.cli.terminal.Installation;
import java.util.List;
import java.util.regex.Pattern;

/** Converts the plain text of a command's help for the manual. */
final class HelpAsMarkdown {
    /** A word that Markdown could take for markup or a link, without the punctuation after it. */
    private static final String MARKUP = "(?:SELECT )?[^\\s(]*(?:[*<\\[\\\\~$]|://)\\S*?(?=[.,;:)]*(?:\\s|$))";

    private static final String OPTION = "--[a-z][\\w-]*";
    private static final String IDENTIFIER = "\\w*_\\w+(?:\\.\\w+)*";

    /** A sentence that begins in lower case begins with one of the command's actions. */
    private static final String ACTION = "(?<=\\w\\. )[a-z][a-z-]*";

    private static final Pattern CODE =
            Pattern.compile("(?<![^\\s(])(?:" + String.join("|", MARKUP, OPTION, IDENTIFIER, ACTION) + ")");
    private static final Pattern LINE = Pattern.compile("(\\S.{0,159})(?: |$)");

    private HelpAsMarkdown() {}

    static String cell(String... sentences) {
        return CODE.matcher(Installation.ARCHIVE.adapt(String.join(" ", sentences)))
                .replaceAll("`$0`");
    }

    /** Returns lines that are no longer than those of the manual. */
    static List<String> paragraph(String... sentences) {
        return LINE.matcher(cell(sentences))
                .results()
                .map(line -> line.group(1))
                .toList();
    }
}
