package io.ibid.runtime.statement;

import static io.ibid.runtime.threshold.SdkThreshold.WARNED_STATEMENTS;

import io.ibid.core.env.Logs;
import io.ibid.core.query.data.Warning;
import io.ibid.runtime.logging.Excerpt;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Logs the warnings of each distinct statement once, because a program repeats its statements. When the set of known
 * statements grows too large, it is cleared. Thread-safe.
 */
public final class StatementWarnings {
    private static final Logger LOG = Logs.of("io.ibid.statements");

    /** The excerpts of the known statements, each with the hash of the whole statement, which may be megabytes long. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    /** Logs the incidents of one run, and its other warnings unless the statement is already known. */
    public void log(String text, List<Warning> warnings) {
        if (warnings.isEmpty()) {
            return;
        }
        if (WARNED_STATEMENTS.isReachedBy(known.size())) {
            known.clear();
        }
        String shown = Excerpt.of(text);
        boolean isNew = !warnings.stream().allMatch(Warning::isIncident) && known.add(text.hashCode() + shown);
        for (Warning warning : warnings) {
            if (isNew || warning.isIncident()) {
                LOG.warn("{}, in: {}", warning.description(), shown);
            }
        }
    }
}
