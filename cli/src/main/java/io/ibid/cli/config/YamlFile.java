package io.ibid.cli.config;

import io.ibid.core.error.NearestName;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.ComposerException;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Reads the settings of a configuration file. It works on YAML's node tree, which has line numbers and keeps each
 * scalar as it was written: the token {@code 007} stays {@code 007}. Errors never quote a line of the file, because the
 * line may hold a secret.
 */
public final class YamlFile {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");
    private static final String QUOTING_HINT = "put a value that contains special characters in quotes";

    private final Path file;
    private final Map<String, Key> keys;
    private final Map<String, String> environment;

    YamlFile(Path file, Map<String, Key> keys, Map<String, String> environment) {
        this.file = file;
        this.keys = keys;
        this.environment = environment;
    }

    /**
     * Reads and validates the file.
     *
     * @throws CommandFailure naming the file and the line
     */
    List<Setting> read() {
        return read(List.of(), mapping -> {
            List<Setting> settings = new ArrayList<>();
            entries(mapping).forEach((name, entry) -> settings.addAll(settings(key(name, entry), entry)));
            return settings;
        });
    }

    /**
     * Reads a file as the JSON object that it stands for.
     *
     * @throws CommandFailure naming the file and the line
     */
    public static Value.Struct readMapping(Path file) {
        YamlFile yaml = new YamlFile(file, Map.of(), System.getenv());
        return yaml.read(Value.Struct.EMPTY, mapping -> (Value.Struct) yaml.value(mapping));
    }

    private <T> T read(T empty, Function<MappingNode, T> reader) {
        try {
            Node root = compose(SmallFile.readEdited(file)).orElse(null);
            if (root instanceof MappingNode mapping) {
                return reader.apply(mapping);
            }
            if (root != null && !isNull(root)) {
                throw rejection(root, "expected lines of the form 'key: value'");
            }
            return empty;
        } catch (IOException unreadable) {
            throw CommandFailure.usage("--config " + file + " cannot be read: " + FileErrors.reason(unreadable));
        } catch (StackOverflowError tooDeep) { // the YAML library has no limit on depth
            throw CommandFailure.usage(file + ": lists and mappings are nested too deeply");
        }
    }

    private Optional<Node> compose(String text) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setMaxAliasesForCollections(0) // they can form cycles, or grow exponentially
                .build();
        try {
            return new Compose(settings).composeString(text);
        } catch (MarkedYamlEngineException malformed) {
            throw CommandFailure.usage(place(malformed.getProblemMark()) + ": invalid YAML: " + describe(malformed));
        } catch (ReaderException malformed) {
            long line = 1
                    + text.codePoints()
                            .limit(malformed.getPosition())
                            .filter(c -> c == '\n')
                            .count();
            throw CommandFailure.usage(file + ", line " + line + ": invalid YAML: control characters are not allowed");
        } catch (YamlEngineException malformed) {
            String problem = String.valueOf(malformed.getMessage());
            throw CommandFailure.usage(file + ": invalid YAML: "
                    + (problem.contains("aliases") ? "an alias (*NAME) may only stand for a single value" : problem));
        }
    }

    private static String describe(MarkedYamlEngineException malformed) {
        String problem = malformed.getProblem();
        if (problem.contains("(TAB)")) {
            return "indent with spaces, not with tabs";
        }
        if (problem.contains("undefined alias") || problem.contains("tag handle")) { // these quote the value
            return QUOTING_HINT;
        }
        if (malformed instanceof ComposerException) {
            return "the file must hold a single document";
        }
        String start = malformed
                .getContextMark()
                .map(mark -> " " + malformed.getContext() + " that begins in line " + (mark.getLine() + 1))
                .orElse("");
        return problem + start + "; check the indentation, and " + QUOTING_HINT;
    }

    private Map<String, NodeTuple> entries(MappingNode mapping) {
        Map<String, NodeTuple> entries = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (!(entry.getKeyNode() instanceof ScalarNode name)) {
                throw rejection(entry.getKeyNode(), "a key must be text; " + QUOTING_HINT);
            }
            NodeTuple first = entries.put(name.getValue(), entry);
            if (first != null) {
                throw rejection(
                        name,
                        "duplicate key '" + name.getValue() + "', which is already set in line "
                                + line(first.getKeyNode().getStartMark()));
            }
        }
        return entries;
    }

    private Key key(String name, NodeTuple entry) {
        Key key = keys.get(name);
        if (key != null) {
            return key;
        }
        // A section such as "tls:" with "cert:" below it stands for "tls-cert".
        String meant = entry.getValueNode() instanceof MappingNode section
                ? entries(section).keySet().stream()
                        .map(inner -> name + "-" + inner)
                        .filter(keys::containsKey)
                        .findFirst()
                        .orElse(name)
                : name;
        String nearest = NearestName.typo(meant, keys.keySet());
        nearest = nearest.isEmpty() ? NearestName.resembling(meant, keys.keySet()) : nearest;
        nearest = nearest.isEmpty() ? NearestName.of(meant, keys.keySet()) : nearest;
        String shown = name.split("[=:]", 2)[0]; // the rest is a value, which may be a secret
        throw rejection(entry.getKeyNode(), "unknown key '" + shown + "'; the nearest known key is '" + nearest + "'");
    }

    private List<Setting> settings(Key key, NodeTuple entry) {
        Node node = entry.getValueNode();
        if (key.isRepeatable() && isNull(node)) {
            return List.of();
        }
        if (key.isRepeatable() && node instanceof SequenceNode list) {
            return list.getValue().stream()
                    .map(item -> setting(key, text(key, item), item))
                    .toList();
        }
        if (key.isMapping() && node instanceof MappingNode mapping) {
            return entries(mapping).entrySet().stream()
                    .flatMap(item -> entrySettings(key, item.getKey(), item.getValue()))
                    .toList();
        }
        return List.of(setting(key, text(key, node), entry.getKeyNode()));
    }

    /** Returns the settings for one entry of a mapping. A list there repeats the name for each of its values. */
    private Stream<Setting> entrySettings(Key key, String name, NodeTuple entry) {
        Node node = entry.getValueNode();
        List<Node> values = node instanceof SequenceNode list && !key.acceptsJson() ? list.getValue() : List.of(node);
        if (values.isEmpty()) {
            throw rejection(node, key.name() + " has an empty list for " + name);
        }
        return values.stream().map(value -> setting(key, name + "=" + text(key, value), entry.getKeyNode()));
    }

    private Setting setting(Key key, String text, Node node) {
        return new Setting(key, key.isPath(text) ? resolve(key, text, node) : text, place(node.getStartMark()));
    }

    /** Makes a path relative to this file. In {@code NAME=FILE}, the path follows the name. */
    private String resolve(Key key, String text, Node node) {
        int start = key.isMapping() ? text.indexOf('=') + 1 : 0;
        if (text.startsWith("~/", start)) {
            throw rejection(node, key.name() + " begins with ~, which only a shell expands; write the whole path");
        }
        try {
            return text.substring(0, start) + file.toAbsolutePath().resolveSibling(text.substring(start));
        } catch (InvalidPathException malformed) {
            throw rejection(node, key.name() + " is not a path: " + malformed.getReason());
        }
    }

    /** Returns a node's value as it would be written after a flag. */
    private String text(Key key, Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            if (key.isRepeatable() && key.acceptsJson()) {
                return Json.write(value(node));
            }
            throw rejection(
                    node,
                    key.name() + " takes " + (key.isRepeatable() ? "a list of plain values" : "a single value")
                            + ", not a " + (node instanceof MappingNode ? "mapping" : "list here"));
        }
        if (scalar.getValue().isEmpty() || (isNull(scalar) && !key.isMapping())) {
            throw rejection(node, key.name() + " has no value; remove the key to use its default, or " + QUOTING_HINT);
        }
        // A block scalar ends with a line break that is not meant as part of the value.
        return expand(scalar).replaceFirst("\n+$", "");
    }

    /** Replaces a value that consists of {@code ${NAME}} by that environment variable. */
    private String expand(ScalarNode scalar) {
        if (!scalar.getTag().getValue().startsWith(Tag.PREFIX)
                && !scalar.getTag().equals(Tag.ENV_TAG)) {
            throw rejection(scalar, "YAML tags are not supported; " + QUOTING_HINT);
        }
        Matcher reference = VARIABLE.matcher(scalar.getValue());
        if (!reference.matches()) {
            return scalar.getValue();
        }
        String value = environment.getOrDefault(reference.group(1), "");
        if (value.isEmpty()) {
            throw rejection(scalar, "the environment variable " + reference.group(1) + " is not set");
        }
        return value;
    }

    private Value value(Node node) {
        if (node instanceof MappingNode mapping) {
            Value.Struct.Builder fields = Value.Struct.builder();
            entries(mapping).forEach((name, entry) -> fields.put(name, value(entry.getValueNode())));
            return fields.build();
        }
        if (node instanceof SequenceNode list) {
            return new Value.Array(list.getValue().stream().map(this::value).toList());
        }
        ScalarNode scalar = (ScalarNode) node;
        if (isNull(scalar)) {
            return Value.NULL;
        }
        if (!Set.of(Tag.INT, Tag.FLOAT, Tag.BOOL).contains(scalar.getTag())) {
            return Value.of(expand(scalar));
        }
        try {
            return Json.parse(scalar.getValue().toLowerCase(Locale.ROOT));
        } catch (MalformedException notJson) {
            throw rejection(node, "the value is ambiguous; write a plain decimal number, or put text in quotes");
        }
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private CommandFailure rejection(Node node, String problem) {
        return CommandFailure.usage(place(node.getStartMark()) + ": " + problem);
    }

    private String place(Optional<Mark> mark) {
        return file + ", line " + line(mark);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(Mark::getLine).orElse(0) + 1;
    }
}
