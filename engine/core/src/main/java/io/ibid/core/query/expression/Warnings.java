package io.ibid.core.query.expression;

import io.ibid.core.query.data.Warning;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the warnings of one preparation or execution. Keeps the first ten and counts the rest. */
public final class Warnings {

    private final List<Warning> kept = new ArrayList<>(0);
    private final Map<String, Long> countsByText = new LinkedHashMap<>(0);
    private long total;

    /** The last warning of {@link #addOnce}. */
    private @Nullable Warning last;

    public void add(String description) {
        add(new Warning(null, description));
    }

    void add(Value id, String description) {
        add(new Warning(id, description));
    }

    public void add(Warning warning) {
        total++;
        if (!QueryThreshold.STATEMENT_WARNINGS.isReachedBy(kept.size())) {
            kept.add(warning);
        }
    }

    /** Adds a warning, unless it repeats a kept one or the last one. */
    public void addOnce(Warning warning) {
        if (!warning.equals(last) && !kept.contains(warning)) {
            last = warning;
            add(warning);
        }
    }

    /** Counts an event that can happen for each row. All occurrences become one warning with their count. */
    public void count(String text) {
        count(text, 1);
    }

    public void count(String text, long times) {
        Long before = countsByText.get(text);
        countsByText.put(text, before == null ? times : before + times);
    }

    /** Removes the warnings that are not counted by text, and returns those that were kept. */
    public List<Warning> take() {
        List<Warning> taken = kept.isEmpty() ? List.of() : List.copyOf(kept);
        kept.clear();
        total = 0;
        last = null;
        return taken;
    }

    public boolean isEmpty() {
        return total == 0 && countsByText.isEmpty();
    }

    public void addAll(Warnings others) {
        others.kept.forEach(this::add);
        total += others.total - others.kept.size();
        others.countsByText.forEach((text, count) -> countsByText.merge(text, count, Long::sum));
    }

    public List<Warning> list() {
        if (isEmpty()) {
            return List.of();
        }
        List<Warning> list = new ArrayList<>(kept);
        countsByText.forEach((text, count) -> {
            if (!QueryThreshold.STATEMENT_WARNINGS.isReachedBy(list.size())) {
                list.add(new Warning(null, text + (count == 1 ? " once" : " " + count + " times")));
            }
        });
        return List.copyOf(list);
    }

    public long total() {
        return total + countsByText.size();
    }
}
