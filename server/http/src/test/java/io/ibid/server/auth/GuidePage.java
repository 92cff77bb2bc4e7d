package io.ibid.server.auth;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A page whose code blocks a test runs. */
record GuidePage(Path file) {
    private static final Pattern BLOCK = Pattern.compile("```\\w+\n(.*?)```", Pattern.DOTALL);

    String permissions() {
        return block("\"sets\"");
    }

    /** Returns the first code block that contains the text. */
    String block(String text) {
        try {
            return BLOCK.matcher(Files.readString(file))
                    .results()
                    .map(block -> block.group(1))
                    .filter(block -> block.contains(text))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(file + " has no code block with " + text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
