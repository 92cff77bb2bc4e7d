package io.ibid.transfer.file;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** A file's name, which hints at its format. */
public record FileName(String name) {
    private static final Set<String> SPREADSHEETS = Set.of("xlsx", "xlsm", "xlsb", "xls", "ods", "numbers");

    public static FileName of(Path file) {
        return new FileName(String.valueOf(Objects.requireNonNullElse(file.getFileName(), file)));
    }

    public boolean isGzip() {
        return name.toLowerCase(Locale.ROOT).endsWith(".gz");
    }

    /** Returns the extension in lower case, ignoring a final {@code .gz}. It is empty if there is none. */
    public String extension() {
        String lower = name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        return lower.contains(".") ? lower.substring(lower.lastIndexOf('.') + 1) : "";
    }

    public boolean isSpreadsheet() {
        return SPREADSHEETS.contains(extension());
    }

    public boolean isJsonLines() {
        return extension().equals("jsonl") || extension().equals("ndjson");
    }

    @Override
    public String toString() {
        return name;
    }
}
