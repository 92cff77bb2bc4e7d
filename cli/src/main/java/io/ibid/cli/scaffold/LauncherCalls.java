package io.ibid.cli.scaffold;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** The templates' builds call {@code ibid}. If the PATH lacks that command, they call this launcher by its path. */
record LauncherCalls(Path launcher) {
    /** Adapts a file of a template, whose bytes are read as ISO 8859-1. */
    String adapt(String name, String content) {
        if (isOnPath()) {
            return content;
        }
        String path = asBytes(launcher.toString());
        if (name.endsWith("pom.xml")) {
            return content.replace(
                    "<executable>ibid<",
                    "<executable>" + path.replace("&", "&amp;").replace("<", "&lt;") + "<");
        }
        if (name.endsWith("package.json")) {
            return content.replace(": \"ibid ", ": \"" + escape(asBytes(NewCommand.quote(launcher))) + " ");
        }
        String literal = name.endsWith(".kts") ? escape(path).replace("$", "\\$") : escape(path);
        return content.replace("\"ibid\", \"lint\"", "\"" + literal + "\", \"lint\"");
    }

    private boolean isOnPath() {
        String folders = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.of(folders.split(File.pathSeparator, -1))
                .map(folder -> new File(folder, launcher.getFileName().toString()))
                .anyMatch(file -> file.isAbsolute() && file.isFile());
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Returns the content of a string literal in JSON, Python or Kotlin. */
    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
