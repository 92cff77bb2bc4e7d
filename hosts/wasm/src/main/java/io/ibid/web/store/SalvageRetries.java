package io.ibid.web.store;

import io.ibid.core.database.DamageWatch;
import io.ibid.core.salvage.SalvageInterruption;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Loop;
import java.util.function.Consumer;

/** Repeats a statement that has met damage once the store is salvaged, so that the app sees no error. */
record SalvageRetries(DamageWatch watch, Loop loop, CallOrder order, Transactions transactions) {
    /**
     * Returns false if the call must fail: the salvage would wait for its transaction, or a later write of its page has
     * started.
     *
     * @param failure of a statement that has had no effect
     * @param again must run its argument when it has ended. The page's later calls wait for that
     */
    boolean schedule(Call call, Throwable failure, Consumer<Runnable> again) {
        boolean isDamage = failure instanceof DamagedFileException || failure instanceof SalvageInterruption;
        if (!isDamage
                || call.flag("isNested")
                || transactions.hasWriting(call.client())
                || !order.runsAtMostOne(call.client())) {
            return false;
        }
        Runnable release = order.hold(call.client());
        loop.execute(() -> watch.afterSalvage(() -> loop.execute(() -> {
            try {
                again.accept(release);
            } catch (RuntimeException | Error e) {
                call.fail(e);
                release.run();
            }
        })));
        return true;
    }
}
