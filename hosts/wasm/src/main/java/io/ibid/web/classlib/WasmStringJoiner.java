package io.ibid.web.classlib;

import java.util.ArrayList;
import java.util.List;

/** Joins strings with a delimiter. */
public final class WasmStringJoiner {
    private final List<String> parts = new ArrayList<>();
    private final String delimiter;
    private final String prefix;
    private final String suffix;
    private String emptyValue;

    public WasmStringJoiner(CharSequence delimiter) {
        this(delimiter, "", "");
    }

    public WasmStringJoiner(CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
        this.delimiter = delimiter.toString();
        this.prefix = prefix.toString();
        this.suffix = suffix.toString();
        emptyValue = this.prefix + this.suffix;
    }

    public WasmStringJoiner add(CharSequence part) {
        parts.add(String.valueOf(part));
        return this;
    }

    public WasmStringJoiner setEmptyValue(CharSequence text) {
        emptyValue = text.toString();
        return this;
    }

    @Override
    public String toString() {
        return parts.isEmpty() ? emptyValue : prefix + String.join(delimiter, parts) + suffix;
    }
}
