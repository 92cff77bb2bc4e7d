package io.ibid.cli.shell;

import java.util.ArrayList;
import java.util.List;

/** Splits one input, which may hold several statements, or one dot command. */
final class Entry {
    private Entry() {}

    /** Returns the parts to run in order. None of them is blank. */
    static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        String rest = text.strip();
        while (!rest.isEmpty()) {
            int semicolon =
                    rest.startsWith(".") ? -1 : StatementText.scan(rest, 0).semicolon();
            int end = semicolon < 0 ? rest.length() : semicolon + 1;
            String part = rest.substring(0, end);
            if (!StatementText.isBlank(part)) {
                parts.add(part);
            }
            rest = rest.substring(end).strip();
        }
        return parts;
    }
}
