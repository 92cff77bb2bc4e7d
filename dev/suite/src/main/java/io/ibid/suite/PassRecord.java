package io.ibid.suite;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Remembers the tests and checks that have passed, each under a hash of all its inputs. Earlier hashes stay, so going
 * back to another branch repeats nothing. A line that is damaged counts as absent, which only repeats its test.
 */
final class PassRecord {
    /** A whole run has about 6,000 entries. Those that were used least recently are dropped. */
    static final int ENTRIES_MAX = 50_000;

    private static final Pattern PASS = Pattern.compile("passed (\\w+) (\\d{1,9}) (\\d{1,9}) \\[(.*)]");
    private static final String FAILED = "failed ";
    private static final String COMMIT = "commit ";

    private final Path file;
    private final SequencedMap<String, TestCounts> passes = new LinkedHashMap<>();
    private final Set<String> ignored = new HashSet<>();

    /** The sources of the classes that have failed since the whole suite last passed. */
    private final Set<String> failing = new TreeSet<>();

    private Optional<String> lastPassedCommit = Optional.empty();

    private PassRecord(Path file) {
        this.file = file;
    }

    static PassRecord read(Path file) throws IOException {
        PassRecord record = new PassRecord(file);
        for (String line : LocalSystem.read(file).lines().toList()) {
            Matcher pass = PASS.matcher(line);
            if (pass.matches()) {
                Set<String> missing = Stream.of(pass.group(4).split(" "))
                        .filter(name -> !name.isEmpty())
                        .collect(toSet());
                record.add(
                        pass.group(1),
                        new TestCounts(Integer.parseInt(pass.group(2)), 0, Integer.parseInt(pass.group(3)), missing));
            } else if (line.startsWith(FAILED)) {
                record.failing.add(line.substring(FAILED.length()));
            } else if (line.matches(COMMIT + "\\w+")) {
                record.lastPassedCommit = Optional.of(line.substring(COMMIT.length()));
            }
        }
        return record;
    }

    Optional<TestCounts> find(String key) {
        Optional<TestCounts> found = ignored.contains(key) ? Optional.empty() : Optional.ofNullable(passes.get(key));
        found.ifPresent(counts -> passes.putLast(key, counts));
        return found;
    }

    void add(String key, TestCounts counts) {
        if (counts.failed() > 0) {
            throw new AssertionError("a failure must not be recorded as a pass: " + counts);
        }
        ignored.remove(key);
        passes.putLast(key, counts);
        if (passes.size() > ENTRIES_MAX) {
            passes.pollFirstEntry();
        }
    }

    void remove(String key) {
        passes.remove(key);
    }

    void markFailing(TestClass test) {
        failing.add(test.path());
    }

    /** Hides the passes of earlier runs from this run. They stay in the file for later ones. */
    void ignoreEarlierPasses() {
        ignored.addAll(passes.keySet());
    }

    boolean isFailing(TestClass test) {
        return failing.contains(test.path());
    }

    void markSuitePassed(Optional<String> commit) {
        failing.clear();
        lastPassedCommit = commit;
    }

    /** Returns the commit that was checked out when the whole suite last passed. */
    Optional<String> lastPassedCommit() {
        return lastPassedCommit;
    }

    void save() throws IOException {
        List<String> lines = new ArrayList<>();
        lastPassedCommit.ifPresent(commit -> lines.add(COMMIT + commit));
        failing.forEach(path -> lines.add(FAILED + path));
        passes.forEach((key, counts) -> lines.add("passed %s %s %s [%s]"
                .formatted(key, counts.passed(), counts.skipped(), String.join(" ", counts.missingPrograms()))));
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".next"), lines);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
