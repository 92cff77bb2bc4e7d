package io.ibid.suite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs short programs, and finds and deletes files. */
final class LocalSystem {
    private LocalSystem() {}

    /** Returns what a program prints, or nothing if it is not installed or fails. */
    static Optional<String> output(Path folder, List<String> command) throws IOException, InterruptedException {
        if (find(command.getFirst()).isEmpty()) {
            return Optional.empty();
        }
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(Redirect.DISCARD)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() == 0 ? Optional.of(output) : Optional.empty();
    }

    /** Returns a program on the PATH, or the one at an absolute path. */
    static Optional<Path> find(String program) {
        String folders = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
        return Stream.of(folders.split(":"))
                .map(folder -> Path.of(folder).resolve(program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Returns the entries of a folder whose names match a regular expression. A missing folder has none. */
    static List<Path> list(Path folder, String names) throws IOException {
        Predicate<String> matches = Pattern.compile(names).asMatchPredicate();
        try (Stream<Path> entries = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return entries.filter(entry -> matches.test(entry.getFileName().toString()))
                    .sorted()
                    .toList();
        }
    }

    /** Returns a file, or a folder followed by all that it contains, or nothing if it is missing. */
    static List<Path> walk(Path start) throws IOException {
        try (Stream<Path> entries = Files.exists(start) ? Files.walk(start) : Stream.empty()) {
            return entries.sorted().toList();
        }
    }

    static void delete(List<Path> filesOrFolders) throws IOException {
        for (Path start : filesOrFolders) {
            for (Path entry : walk(start).reversed()) {
                Files.delete(entry);
            }
        }
    }

    /** Returns a file's text, which is empty if the file is missing. Bytes that are no UTF-8 are replaced. */
    static String read(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    }
}
