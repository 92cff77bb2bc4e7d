package io.ibid.core.sync.receive;

import io.ibid.core.store.change.Refusals;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;

/** What deciding on a unit has found out besides. Filled by the holder of the writer turn, read on the loop afterwards. */
final class UnitFindings {
    /** Documents of which the supplier has shown less than is here; the first of them, when they are many. */
    final List<Message.Wanted> behind = new ArrayList<>();
    /** Documents that lacked something until now that what is shown depends on. */
    int late;
    /** What was not taken. */
    final Refusals refusals = new Refusals();
}
