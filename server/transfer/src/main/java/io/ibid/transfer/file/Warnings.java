package io.ibid.transfer.file;

import static io.ibid.transfer.file.TransferThreshold.TRANSFER_LISTED_WARNINGS;

import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The warnings of one import or export: for each topic the first one, and how often the topic came up. */
public final class Warnings {
    private final Map<String, Warning> byTopic = new LinkedHashMap<>();
    private long unlisted;

    private static final class Warning {
        final String sentence;

        /** How often the topic has come up in the present read of the file. */
        long occurrences = 1;

        Warning(String sentence) {
            this.sentence = sentence;
        }
    }

    /** Adds a warning that is its own topic. */
    public void add(String sentence) {
        add(sentence, () -> sentence);
    }

    /** Adds a warning, or only counts it if its topic already has one. */
    public void add(String topic, Supplier<String> sentence) {
        Warning first = byTopic.get(topic);
        if (first != null) {
            first.occurrences++;
        } else if (TRANSFER_LISTED_WARNINGS.isReachedBy(byTopic.size())) {
            unlisted++;
        } else {
            byTopic.put(topic, new Warning(sentence.get()));
        }
    }

    /** Keeps the warnings but resets their counts, because the next read of the file adds them again. */
    public void beginRereading() {
        byTopic.values().forEach(warning -> warning.occurrences = 0);
        unlisted = 0;
    }

    public void reportTo(Consumer<String> user) {
        for (Warning warning : byTopic.values()) {
            String times = warning.occurrences <= 1 ? "" : " (" + Count.of(warning.occurrences, "time") + ")";
            user.accept(Printable.line(warning.sentence) + times);
        }
        if (unlisted > 0) {
            user.accept("and " + Count.number(unlisted) + " more");
        }
    }

    /** Quotes a value, shortened to fit in a message. */
    public static String quote(String text) {
        return '"' + shorten(text, 60) + '"';
    }

    /** Joins names with commas, shortened to fit in a message. */
    public static String names(List<String> names) {
        return shorten(String.join(", ", names), 300);
    }

    /** Truncates a string to this many characters, and adds an ellipsis if it was longer. */
    public static String shorten(String text, int characters) {
        return text.codePointCount(0, text.length()) <= characters
                ? text
                : text.substring(0, text.offsetByCodePoints(0, characters)) + "…";
    }
}
