package io.ibid.scenarios;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.GuideTabs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the manual, whose code blocks the tests compile and run. */
@Reads("docs/guide")
public record GuidePage(Path file) {
    /** Returns the page of a platform, such as {@code go}. */
    public static GuidePage of(String platform) {
        return new GuidePage(Checkout.ROOT.resolve("docs/guide/" + platform + ".md"));
    }

    public List<String> blocks(String language) throws IOException {
        return Pattern.compile("^```" + language + "\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(Files.readString(file))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the page's blocks after those of its first app, and then the language's tabs on all other pages. */
    public List<String> snippets(String language, int blocksOfApp) throws IOException {
        return Stream.concat(blocks(language).stream().skip(blocksOfApp), GuideTabs.snippets(language).stream())
                .toList();
    }

    /** Returns the {@link #snippets} and the guide's test, for a language in which that test is no whole file. */
    public List<String> snippetsWithTest(String language, int blocksOfApp) throws IOException {
        return Stream.concat(snippets(language, blocksOfApp).stream(), Stream.of(GuideTabs.test(language)))
                .toList();
    }

    /** Returns the first shell block that contains the text. */
    public String script(String text) throws IOException {
        return blocks("sh").stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(file + " has no shell block with " + text));
    }

    /** Returns the commands that install the SDK, for a release whose files are in this folder. */
    public String installation(Path release) throws IOException {
        return script("~/ibid-release").replace("~/ibid-release", "'" + release + "'");
    }

    /** Returns the commands that start the notes app, for Ann and for Bob. */
    public List<String> starts() throws IOException {
        return script(" ann\n").lines().toList();
    }
}
