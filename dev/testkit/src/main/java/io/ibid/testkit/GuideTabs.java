package io.ibid.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the code in one language's tabs from all pages of the guide. A language is named as in its fences, such as
 * {@code csharp}.
 */
@Reads("docs/guide")
public final class GuideTabs {
    private static final Path TESTING = Checkout.ROOT.resolve("docs/guide/testing.md");

    private GuideTabs() {}

    /**
     * Returns the code of all tabs but {@link #test}. A snippet may need the earlier ones of its page, and none of
     * another page.
     */
    public static List<String> snippets(String language) throws IOException {
        List<String> snippets = new ArrayList<>();
        for (Path page : pages()) {
            if (!page.equals(TESTING)) {
                snippets.addAll(blocks(page, language));
            }
        }
        if (snippets.isEmpty()) {
            throw new AssertionError("The guide has no tab with " + language);
        }
        return snippets;
    }

    /** Returns the code of the page on testing, which in some languages is a whole file. */
    public static String test(String language) throws IOException {
        return blocks(TESTING, language).get(0);
    }

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.list(Checkout.ROOT.resolve("docs/guide"))) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    static List<String> blocks(Path page, String language) throws IOException {
        return Pattern.compile("(?ms)</summary>\n\n```" + language + "\n(.*?)^```$")
                .matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
