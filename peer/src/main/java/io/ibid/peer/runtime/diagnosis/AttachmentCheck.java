package io.ibid.peer.runtime.diagnosis;

import io.ibid.core.database.Database;
import java.util.List;

/** Names the attachment contents that a server lacks and is not fetching. A device fetches on demand, so it lacks none. */
final class AttachmentCheck {
    private AttachmentCheck() {}

    static List<Finding> findings(Database database, boolean isServer) {
        long missing = isServer ? database.attachments().missing().countIdle() : 0;
        return missing == 0
                ? List.of()
                : List.of(new Finding(
                        Cause.ATTACHMENTS_MISSING,
                        "Documents refer to attachments that this server lacks and is not receiving: " + missing
                                + "."));
    }
}
