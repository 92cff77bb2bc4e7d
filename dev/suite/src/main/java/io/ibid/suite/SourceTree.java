package io.ibid.suite;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The files of the checkout at one moment, without what the build has made. */
final class SourceTree {
    private static final Set<String> GENERATED = Set.of(".git", ".ibid", "target", "node_modules");

    private record FileVersion(String hash, FileTime modified) {}

    private final Path root;
    private final NavigableMap<String, FileVersion> files = new TreeMap<>();
    private final Map<FileSet, String> hashes = new HashMap<>();

    SourceTree(Path root) throws IOException, InterruptedException {
        this.root = root;
        Optional<List<String>> known = new GitHistory(root).files();
        Set<String> paths = new HashSet<>(known.isPresent() ? known.get() : scan(root));
        // Maven also reads the sources that git ignores, and those behind a link.
        for (String pom :
                paths.stream().filter(path -> path.endsWith("/pom.xml")).toList()) {
            scan(root.resolve(pom).resolveSibling("src")).stream()
                    .filter(path -> !path.contains("/."))
                    .forEach(paths::add);
        }
        for (String path : paths) {
            Path file = root.resolve(path);
            if (Files.isRegularFile(file)) {
                FileTime modified = Files.getLastModifiedTime(file);
                String hash = InputHash.of(Files.readAllBytes(file)) + (Files.isExecutable(file) ? "x" : "");
                files.put(path, new FileVersion(hash, modified));
            }
        }
    }

    private List<String> scan(Path folder) throws IOException {
        List<String> paths = new ArrayList<>();
        for (Path entry : LocalSystem.list(folder, ".*")) {
            if (!Files.isDirectory(entry)) {
                paths.add(root.relativize(entry).toString());
            } else if (!GENERATED.contains(entry.getFileName().toString())) {
                paths.addAll(scan(entry));
            }
        }
        return paths;
    }

    Path root() {
        return root;
    }

    List<String> paths(FileSet set) {
        return set.among(files.navigableKeySet()).toList();
    }

    String text(String path) throws IOException {
        return LocalSystem.read(root.resolve(path));
    }

    /** Returns a hash of the files' names and contents, in which their dates play no part. */
    String hash(Collection<FileSet> sets) {
        return InputHash.of(sets.stream()
                .map(set -> hashes.computeIfAbsent(set, this::hashAnew))
                .sorted());
    }

    private String hashAnew(FileSet set) {
        return InputHash.of(paths(set).stream()
                .map(path -> path + " " + requireNonNull(files.get(path)).hash()));
    }

    /** Returns the files that were added, written or deleted after this tree was read. */
    NavigableSet<String> touchedSince() throws IOException, InterruptedException {
        Map<String, FileVersion> now = new SourceTree(root).files;
        NavigableSet<String> touched = new TreeSet<>(files.keySet());
        touched.addAll(now.keySet());
        touched.removeIf(path -> Objects.equals(files.get(path), now.get(path)));
        return touched;
    }
}
