package io.ibid.transfer;

import io.ibid.core.value.ParseBudget;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.Progress;

/** Connects an import or export to its user, for warnings, progress and cancellation. */
public interface Feedback {
    void warn(String sentence);

    /**
     * Begins to show the progress of a phase.
     *
     * @param verb the phase, such as {@code importing}
     */
    Progress beginProgress(String verb);

    /** Returns the cancellation with which the user ends the work. */
    Cancellation cancellation();

    /**
     * Returns the memory budget for the record that an import is reading. Only a server shares its memory among
     * imports.
     */
    default ParseBudget newParseBudget() {
        return ParseBudget.unlimited();
    }
}
