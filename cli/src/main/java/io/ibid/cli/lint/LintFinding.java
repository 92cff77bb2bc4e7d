package io.ibid.cli.lint;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.util.Locale;

/** What {@code ibid lint} says about one position of a file. Lines and columns count from 1. */
record LintFinding(String file, int line, int column, Severity severity, String message) {
    enum Severity {
        ERROR,
        WARNING,
        /** The statement is not checked, because the app completes it at run time. */
        UNCHECKED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the form that editors and build tools link to. */
    String text() {
        return Printable.line(file + ":" + line + ":" + column + ": " + severity.word() + ": " + message);
    }

    String json() {
        return Json.write(Value.Struct.builder()
                .put("file", Value.of(file))
                .put("line", Value.of(line))
                .put("column", Value.of(column))
                .put("severity", Value.of(severity.word()))
                .put("message", Value.of(message))
                .build());
    }
}
