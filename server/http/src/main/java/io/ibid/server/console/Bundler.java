package io.ibid.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Joins the console's modules and libraries into one script, and its style sheets into one, so that the build needs no
 * JavaScript tool.
 *
 * <p>Each file becomes a CommonJS function. Libraries come in that form. The console's own modules are ES modules, and
 * may use these statements, each beginning a line: <code>import { a, b as c } from</code>, {@code import library from},
 * {@code export * from}, and {@code export} before a function, class or constant. Imports must not form a cycle.
 */
final class Bundler {
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (\\{[^}]*}|\\w+) from '([^']+)';");
    private static final Pattern EXPORT_ALL = Pattern.compile("(?m)^export \\* from '([^']+)';");
    private static final Pattern EXPORT =
            Pattern.compile("(?m)^export ((?:async )?(?:function\\*?|class|const) (\\w+))");
    private static final Pattern OTHER_EXPORT = Pattern.compile("(?m)^export .*");
    private static final Pattern LIBRARY = Pattern.compile("(?m)^(\\S+) = (\\S+)$");
    private static final Pattern SOURCE_MAP = Pattern.compile("(?m)^//# sourceMappingURL=.*");
    private static final Pattern STYLE_IMPORT = Pattern.compile("(?m)^@import '([^']+)';");

    /**
     * Runs a module when it is first required. The export lets the browser's console and the tests reach the modules.
     */
    private static final String LOADER = """
            const definitions = new Map();
            const modules = new Map();
            export function require(name) {
              if (!modules.has(name)) {
                const module = { exports: {} };
                modules.set(name, module);
                definitions.get(name)(module.exports, module);
              }
              return modules.get(name).exports;
            }
            """;

    private final UnaryOperator<String> files;
    private final StringBuilder script = new StringBuilder(LOADER);
    private final Set<String> defined = new TreeSet<>();

    /** The modules whose imports are being added, the outermost first. */
    private final SequencedSet<String> importing = new LinkedHashSet<>();

    private Bundler(UnaryOperator<String> files) {
        this.files = files;
    }

    /**
     * Returns the bundled script, which runs {@code main.js}.
     *
     * @param files reads a file by its path in the console's folder
     */
    static String script(UnaryOperator<String> files) {
        Bundler bundler = new Bundler(files);
        Map<String, String> libraries = new TreeMap<>();
        LIBRARY.matcher(files.apply("libraries.properties"))
                .results()
                .forEach(line -> libraries.put(line.group(1), line.group(2)));
        libraries.forEach((name, path) ->
                bundler.define(name, SOURCE_MAP.matcher(files.apply(path)).replaceAll("")));
        bundler.addModule("main.js");
        return bundler.script + "require('main.js');\n";
    }

    /** Returns {@code main.css} with its imports inlined. */
    static String styleSheet(UnaryOperator<String> files) {
        return STYLE_IMPORT
                .matcher(files.apply("main.css"))
                .replaceAll(line -> Matcher.quoteReplacement(files.apply(line.group(1))));
    }

    /** Reads a file of the console from the class path. */
    static String resource(String path) {
        try (InputStream in = Bundler.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalStateException("the console's file " + path + " is missing from the class path");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the console's file " + path, e);
        }
    }

    private void addModule(String path) {
        if (defined.contains(path)) {
            return;
        }
        if (!importing.add(path)) {
            throw new IllegalStateException(
                    "the console's imports form a cycle: " + String.join(" > ", importing) + " > " + path);
        }
        List<String> exported = new ArrayList<>();
        String code = IMPORT.matcher(files.apply(path))
                .replaceAll(line ->
                        "const " + line.group(1).replace(" as ", ": ") + " = " + require(path, line.group(2)) + ";");
        code = EXPORT_ALL
                .matcher(code)
                .replaceAll(line -> "Object.assign(exports, " + require(path, line.group(1)) + ");");
        code = EXPORT.matcher(code).replaceAll(line -> {
            exported.add(line.group(2));
            return "$1";
        });
        Matcher unsupported = OTHER_EXPORT.matcher(code);
        if (unsupported.find()) {
            throw new IllegalStateException("cannot bundle this export of " + path + ": " + unsupported.group());
        }
        importing.remove(path);
        define(path, code + "Object.assign(exports, { " + String.join(", ", exported) + " });");
    }

    /** Adds the imported module, and returns the expression for its exports. */
    private String require(String importer, String specifier) {
        String name = specifier;
        if (specifier.startsWith(".")) {
            name = URI.create(importer).resolve(specifier).getPath();
            addModule(name);
        } else if (!defined.contains(name)) {
            throw new IllegalStateException(importer + " imports " + name + ", which libraries.properties lacks");
        }
        return "require('" + name + "')";
    }

    private void define(String name, String code) {
        defined.add(name);
        script.append("definitions.set('%s', (exports, module) => {\n%s\n});\n".formatted(name, code));
    }
}
