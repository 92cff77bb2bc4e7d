package io.ibid.core.query.save;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Collects the edits that one save cannot apply, and its warnings. */
public final class SaveReport {
    private final List<Value> unsaved = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Returns the result of {@code unsaved()}. */
    public Value.Array unsaved() {
        return new Value.Array(unsaved);
    }

    /** Returns a sentence for each edit that is lost, whether it is the user's or that of another write. */
    public List<String> warnings() {
        return warnings;
    }

    /** Reports the edit of an object that another write has removed. */
    void staysRemoved(SavedField field, Value edited) {
        add(field, "removed", "edited", edited);
        warn(field, "stays removed, without the edit of this save");
    }

    /** Reports an edit that gives way to the value of another write. */
    void staysChanged(SavedField field, Value stored) {
        add(field, "changed", "stored", stored);
        warn(field, "keeps that change, without the edit of this save");
    }

    void warn(SavedField field, String outcome) {
        warnings.add(field.name() + " has changed since it was read, and " + outcome);
    }

    private void add(SavedField field, String reason, String role, Value value) {
        List<Value> path =
                field.pathInCopy().keys().stream().<Value>map(Value::of).toList();
        unsaved.add(Value.Struct.builder(3)
                .put("path", new Value.Array(path))
                .put("reason", Value.of(reason))
                .put(role, value)
                .build());
    }
}
