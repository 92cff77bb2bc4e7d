package io.ibid.transfer;

import io.ibid.core.value.ParseBudget;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.Progress;

/** The connection of an import or export to its user. */
public interface Feedback {
    void warn(String sentence);

    /** @param verb what is being done, such as {@code importing} */
    Progress beginProgress(String verb);

    /** Ends the work. */
    Cancellation cancellation();

    /** Pays for the record that an import is reading. Only a server shares its memory among imports. */
    default ParseBudget newParseBudget() {
        return ParseBudget.unlimited();
    }
}
