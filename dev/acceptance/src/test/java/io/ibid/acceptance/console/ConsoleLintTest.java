package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.JarURLConnection;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code lint.js} over the console's modules, and over one with planted faults, which shows that the linter works.
 */
@InBrowser
class ConsoleLintTest {
    private static final Path SOURCES = Path.of("../../server/http/src/main/resources/io/ibid/server/console");
    private static final Path LINTER = Path.of("src/test/resources/io/ibid/acceptance/console/lint.js");
    private static final Pattern LIBRARY = Pattern.compile("(\\S+) = lib/");

    private static final String FAULTY = """
            import { html, missing } from './html.js';
            import { quote } from './dql.js';
            export * from 'no-such-library';
            export const view = () => html`<p>${undefinedName}${missing}</p>`;
            export const show = (element, text) => (element.innerHTML = text);
            export const ask = () => confirm('Sure?');
            """;

    @Test
    void the_linter_finds_only_the_planted_problems(ConsoleBrowser browser) throws Exception {
        Map<String, String> files = read(SOURCES, ".*\\.js");
        files.put("/faulty.js", FAULTY);
        List<String> libraries = LIBRARY.matcher(Files.readString(SOURCES.resolve("libraries.properties")))
                .results()
                .map(entry -> entry.group(1))
                .toList();
        try (FileSystem jar = typeScriptJar();
                Stream<Path> versions = Files.list(jar.getPath("/META-INF/resources/webjars/typescript"))) {
            Path typeScript = versions.findFirst().orElseThrow().resolve("lib");
            files.putAll(read(typeScript, "lib\\..*\\.d\\.ts"));
            browser.open("about:blank");
            browser.driver()
                    .executeScript(Files.readString(typeScript.resolve("typescript.js")) + Files.readString(LINTER));
        }

        List<String> problems = ((List<?>) browser.script("return lint(...arguments)", files, libraries))
                .stream().map(String::valueOf).toList();

        assertThat(problems).filteredOn(line -> !line.startsWith("/faulty.js")).isEmpty();
        assertThat(String.join("\n", problems))
                .contains(
                        "/faulty.js:1: Module '\"./html.js\"' has no exported member 'missing'.",
                        "/faulty.js:2: 'quote' is declared but its value is never read.",
                        "/faulty.js:3: Cannot find module 'no-such-library'",
                        "/faulty.js:4: Cannot find name 'undefinedName'.",
                        "/faulty.js:5: 'innerHTML' turns text into markup or code.",
                        "/faulty.js:6: 'confirm' is the window's.");
    }

    private static FileSystem typeScriptJar() throws Exception {
        JarURLConnection folder = (JarURLConnection) ConsoleLintTest.class
                .getResource("/META-INF/resources/webjars/typescript")
                .openConnection();
        return FileSystems.newFileSystem(Path.of(folder.getJarFileURL().toURI()));
    }

    /** The texts of the files whose names match, by their path from the folder. */
    private static Map<String, String> read(Path folder, String namePattern) throws IOException {
        Map<String, String> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.toList()) {
                if (file.getFileName().toString().matches(namePattern)) {
                    files.put("/" + folder.relativize(file), Files.readString(file));
                }
            }
        }
        return files;
    }
}
