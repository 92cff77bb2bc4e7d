package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What git knows of the checkout. An unpacked copy of the sources has no history. */
record GitHistory(Path root) {
    /** Returns the files that are not ignored, including those that are deleted but still tracked. */
    Optional<List<String>> files() throws IOException, InterruptedException {
        return git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
                .map(GitHistory::paths);
    }

    Optional<String> commit(String name) throws IOException, InterruptedException {
        return git("rev-parse", "--verify", "--quiet", name + "^{commit}").map(String::strip);
    }

    /**
     * Returns the commit at which the present work has left the main branch. Work on that branch itself begins at
     * {@code origin/main} or at the last commit that has passed the whole suite, whichever is later.
     */
    Optional<String> base(Optional<String> lastPassed) throws IOException, InterruptedException {
        boolean isOnMain = git("branch", "--show-current").orElse("").strip().equals("main");
        List<String> candidates = new ArrayList<>();
        commit("origin/main").ifPresent(candidates::add);
        if (!isOnMain) {
            commit("main").ifPresent(candidates::add);
        } else if (lastPassed.isPresent()) {
            commit(lastPassed.get()).ifPresent(candidates::add);
        }
        if (candidates.isEmpty()) {
            return isOnMain ? commit("HEAD") : Optional.empty();
        }
        return git("merge-base", "HEAD", candidates.getFirst(), candidates.getLast())
                .map(String::strip);
    }

    /** Returns the files that were added, edited or deleted after a commit, whether committed or not. */
    NavigableSet<String> changedSince(String commit) throws IOException, InterruptedException {
        Supplier<IOException> failure = () -> new IOException("git cannot list the changes since " + commit);
        NavigableSet<String> changed = new TreeSet<>();
        changed.addAll(paths(
                git("diff", "-z", "--name-only", "--no-renames", commit, "--").orElseThrow(failure)));
        changed.addAll(
                paths(git("ls-files", "-z", "--others", "--exclude-standard").orElseThrow(failure)));
        return changed;
    }

    private Optional<String> git(String... arguments) throws IOException, InterruptedException {
        // Without this condition, git would answer for a repository around the sources.
        return Files.exists(root.resolve(".git"))
                ? LocalSystem.output(
                        root,
                        Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
                : Optional.empty();
    }

    private static List<String> paths(String output) {
        return output.isEmpty() ? List.of() : List.of(output.split("\0"));
    }
}
