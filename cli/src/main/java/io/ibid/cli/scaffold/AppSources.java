package io.ibid.cli.scaffold;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.server.auth.ApiKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that an app takes from its template and from the manual. */
final class AppSources {
    private static final String MANUAL = "vendor/ibid-manual/";

    /** The manifest, and what a run of the example leaves in its folder although an app would commit it. */
    private static final List<String> LEFT_OUT =
            List.of(Template.MANIFEST, "/vendor", "/" + MavenArtifacts.FOLDER, "/package-lock.json");

    /** A relative link, or a block of code, in which a lambda of C++ looks like a link. */
    private static final Pattern LINK =
            Pattern.compile("(?s)```.*?```|\\[(?<text>[^]\\[]+)]\\((?<file>[\\w./-]+)(?<anchor>(?:#[^)\\s]*)?)\\)");

    /** What stands in the examples for their secrets. No server accepts these, because their options are commented out. */
    private static final String EXAMPLE_KEY = "PASTE_KEY";

    private static final String EXAMPLE_TOKEN = "PASTE_TOKEN";

    private final String operatorKey = ApiKey.generate(new SecureRandom());
    private final String token = UUID.randomUUID().toString();
    private final Template template;
    private final String appName;
    private final LauncherCalls launcherCalls;

    /** The path in the app for each file that is copied. */
    private final Map<Path, String> destinations = new HashMap<>();

    AppSources(Template template, IbidHome home, String appName) throws IOException {
        Path manual = home.manual();
        launcherCalls = new LauncherCalls(home.launcher());
        this.template = template;
        this.appName = appName;
        List<String> ignored = new ArrayList<>(LEFT_OUT);
        ignored.addAll(Files.readAllLines(template.folder().resolve(".gitignore")));
        FileListing.of(template.folder(), ignored)
                .forEach(file -> destinations.put(template.folder().resolve(file), file));
        FileListing.of(manual, List.of(".*")).forEach(file -> destinations.put(manual.resolve(file), MANUAL + file));
    }

    Map<String, byte[]> read() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (Map.Entry<Path, String> copy : destinations.entrySet()) {
            files.put(copy.getValue(), adapt(copy.getKey(), copy.getValue()));
        }
        return files;
    }

    /** All replacements are ASCII, and ISO 8859-1 keeps every other byte, also of an image. */
    private byte[] adapt(Path source, String destination) throws IOException {
        String content = Files.readString(source, ISO_8859_1);
        if (destination.endsWith(".md")) {
            content = LINK.matcher(content)
                    .replaceAll(link -> Matcher.quoteReplacement(relink(link, source, destination)));
        }
        if (source.startsWith(template.folder())) {
            content = content.replace("# api-key: " + EXAMPLE_KEY, "api-key: " + operatorKey)
                    .replace("# dev-token: " + EXAMPLE_TOKEN, "dev-token: " + token)
                    .replace(EXAMPLE_KEY, operatorKey)
                    .replace(EXAMPLE_TOKEN, token)
                    .replace(Template.APP_NAME, appName);
            content = launcherCalls.adapt(destination, content);
        }
        return content.getBytes(ISO_8859_1);
    }

    /** A link to a file that the app lacks becomes text. */
    private String relink(MatchResult link, Path page, String pageInApp) {
        if (link.group("file") == null) {
            return link.group();
        }
        String target = destinations.get(page.resolveSibling(link.group("file")).normalize());
        if (target == null) {
            return link.group("text");
        }
        Path relative = Path.of(pageInApp, "..").normalize().relativize(Path.of(target));
        return "[%s](%s%s)"
                .formatted(
                        link.group("text"), relative.toString().replace(File.separatorChar, '/'), link.group("anchor"));
    }
}
