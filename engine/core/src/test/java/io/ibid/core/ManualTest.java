package io.ibid.core;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what holds for every page of the repository. Other tests run the examples of single pages. */
class ManualTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Path HOME = DOCS.resolve("README.md");
    private static final Path DESIGN = DOCS.resolve("internals");
    private static final int LINE_CHARS_MAX = 160;

    private static final Pattern CODE_BLOCK = Pattern.compile("^ *```.*?^ *```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern QUOTATION = Pattern.compile("\\[\"([^\"]+)\"]\\(([^)#]+)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern PAGE_PATH = Pattern.compile("docs/[\\w/-]+\\.md");

    /** Seven to forty hexadecimal digits, with both a digit and a letter. */
    private static final Pattern COMMIT_HASH =
            Pattern.compile("(?<![\\w#-])(?=[a-f]*[0-9])(?=[0-9]*[a-f])[0-9a-f]{7,40}(?![\\w-])");

    private record Link(Path page, Path target, String anchor) {}

    /** A Markdown file without its code blocks. */
    private record Page(Path file, String prose) {
        static Page of(Path file, String text) {
            return new Page(file, CODE_BLOCK.matcher(text).replaceAll(""));
        }

        static Page read(Path file) {
            return of(file, text(file));
        }

        Stream<Link> links() {
            return LINK.matcher(prose).results().map(link -> {
                Path target = link.group(1).isEmpty() ? file : file.resolveSibling(link.group(1));
                return new Link(file, target.normalize(), link.group(2) == null ? "" : link.group(2));
            });
        }

        /** As GitHub derives them from the headings. */
        Stream<String> anchors() {
            return HEADING.matcher(prose)
                    .results()
                    .map(heading -> heading.group(1)
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                            .replace(' ', '-'));
        }

        Stream<String> commitHashes() {
            return COMMIT_HASH.matcher(prose).results().map(MatchResult::group);
        }

        Stream<String> longLines() {
            return prose.lines().filter(line -> !line.strip().startsWith("|") && line.length() > LINE_CHARS_MAX);
        }
    }

    @Test
    void every_link_leads_to_a_file_and_a_heading() throws IOException {
        List<Link> links = pages(ROOT).stream()
                .filter(page ->
                        !page.file().endsWith("archive/README.md")) // ArchiveTest follows its links in the archive
                .flatMap(Page::links)
                .toList();
        assertThat(links).hasSizeGreaterThan(100);
        assertThat(links.stream().filter(ManualTest::isBroken)).isEmpty();
    }

    @Test
    @Tag("slow")
    void every_page_that_a_source_file_names_exists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path file : files(ROOT, Set.of(".java", ".kt", ".js", ".yaml", ".sh", "pom.xml", "README.md"))) {
            PAGE_PATH
                    .matcher(text(file))
                    .results()
                    .filter(path -> !Files.exists(ROOT.resolve(path.group())))
                    .forEach(path -> missing.add(ROOT.relativize(file) + ": " + path.group()));
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void the_navigation_lists_every_page_for_users_once() throws IOException {
        String items =
                text(HOME).lines().filter(line -> line.strip().startsWith("- ")).collect(joining("\n"));
        assertThat(Page.of(HOME, items).links().map(Link::target).filter(page -> page.startsWith(DOCS)))
                .containsExactlyInAnyOrderElementsOf(files(DOCS, Set.of(".md")).stream()
                        .filter(page -> !page.equals(HOME) && !page.startsWith(DESIGN))
                        .toList());
    }

    @Test
    void links_lead_from_the_home_page_to_every_design_page() throws IOException {
        Set<Path> unreached = new HashSet<>(files(DESIGN, Set.of(".md")));
        Queue<Path> unread = new ArrayDeque<>(List.of(HOME));
        while (!unread.isEmpty()) {
            for (Link link : Page.read(unread.remove()).links().toList()) {
                if (unreached.remove(link.target())) {
                    unread.add(link.target());
                }
            }
        }
        assertThat(unreached).isEmpty();
    }

    @Test
    void every_exemption_of_the_oracles_quotes_the_present_manual() {
        Path page = DESIGN.resolve("verification.md");
        List<MatchResult> quotations = QUOTATION.matcher(text(page)).results().toList();
        assertThat(quotations).hasSizeGreaterThan(20);
        assertThat(quotations.stream()
                        .filter(quotation -> !text(page.resolveSibling(quotation.group(2)))
                                .replaceAll("\\s+", " ")
                                .contains(quotation.group(1)))
                        .map(MatchResult::group))
                .as("quotations in verification.md that the linked page lacks")
                .isEmpty();
    }

    @Test
    void no_page_names_a_commit() throws IOException {
        assertThat(manual().flatMap(page -> page.commitHashes().map(hash -> page.file() + ": " + hash)))
                .isEmpty();
    }

    @Test
    void lines_outside_tables_and_code_are_short() throws IOException {
        assertThat(manual().flatMap(page -> page.longLines().map(line -> page.file() + ": " + line)))
                .isEmpty();
    }

    @Test
    void the_checks_find_planted_faults() {
        String longest = "x".repeat(LINE_CHARS_MAX);
        Page page = Page.of(DOCS.resolve("planted.md"), """
                Passed at commit 0ed8c346, with 1000000 defaced documents.
                [a](README.md) [b](README.md#the-ibid-manual) [c](README.md#nowhere) [d](nowhere.md) [e](https://example.com/x)
                ```
                5ec0ffee [f](nowhere.md)
                ```
                %1$s
                %1$sy
                | %1$s |
                """.formatted(longest));
        assertThat(page.commitHashes()).containsExactly("0ed8c346");
        assertThat(page.links().filter(ManualTest::isBroken))
                .containsExactly(
                        new Link(page.file(), DOCS.resolve("README.md"), "nowhere"),
                        new Link(page.file(), DOCS.resolve("nowhere.md"), ""));
        assertThat(page.longLines()).containsExactly(longest + "y");
    }

    private static boolean isBroken(Link link) {
        if (!Files.exists(link.target())) {
            return true;
        }
        return !link.anchor().isEmpty() && Page.read(link.target()).anchors().noneMatch(link.anchor()::equals);
    }

    private static Stream<Page> manual() throws IOException {
        return Stream.concat(
                Stream.of("README.md", "CONTRIBUTING.md", "CHANGELOG.md").map(name -> Page.read(ROOT.resolve(name))),
                pages(DOCS).stream());
    }

    private static List<Page> pages(Path folder) throws IOException {
        return files(folder, Set.of(".md")).stream().map(Page::read).toList();
    }

    /** Skips hidden folders, npm packages and the output of builds, which other modules may be writing. */
    private static List<Path> files(Path folder, Set<String> suffixes) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = String.valueOf(directory.getFileName());
                boolean isSkipped = !directory.equals(folder)
                        && (name.startsWith(".") || name.equals("target") || name.equals("node_modules"));
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (suffixes.stream().anyMatch(file.toString()::endsWith)) {
                    found.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return found;
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
