package io.ibid.transfer.json;

import java.util.List;
import java.util.stream.Stream;

/**
 * The member names that lead from a top-level value to the records. An array on the way or at the end stands for each
 * of its elements.
 *
 * @param steps empty when the top-level values are the records
 */
record RecordPath(List<String> steps) {
    static final RecordPath TOP = new RecordPath(List.of());

    /**
     * The step that stands for every member of an object. As the last step, it makes the member's name the record's id.
     */
    static final String EVERY_MEMBER = "*";

    /** Parses names that are separated by dots. A lone dot is {@link #TOP}. */
    static RecordPath parse(String text) {
        return new RecordPath(
                Stream.of(text.split("\\.")).filter(step -> !step.isEmpty()).toList());
    }

    RecordPath then(String step) {
        return new RecordPath(Stream.concat(steps.stream(), Stream.of(step)).toList());
    }

    @Override
    public String toString() {
        return steps.isEmpty() ? "." : String.join(".", steps);
    }
}
