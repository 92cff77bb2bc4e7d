package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the attachments that a server lacks and is not fetching, and an object store that rejects them. A device
 * fetches on demand, so this check does not apply to it.
 */
final class AttachmentCheck {
    private AttachmentCheck() {}

    static List<Finding> findings(Database database, boolean isServer) {
        long missing = isServer ? database.attachments().missing().countIdle() : 0;
        String outage = database.attachments().blobs().outage();
        List<Finding> findings = new ArrayList<>();
        if (outage != null) {
            findings.add(new Finding(
                    Cause.OBJECT_STORE, "The object store fails, so large attachments wait (" + outage + ")."));
        }
        if (missing > 0) {
            findings.add(new Finding(
                    Cause.ATTACHMENTS_MISSING,
                    "Documents refer to attachments that this server lacks and is not receiving: " + missing + "."));
        }
        return findings;
    }
}
