package io.ibid.peer.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The settings with the limit that applies to a database's own administrator. All databases share the heap, so only the
 * operator can give one of them more memory.
 */
record BudgetedSettings(Settings settings, long budgetMb) implements Settings {
    @Override
    public Setting set(String name, Value value) {
        if (name.equals(Catalogue.DQL_TOTAL_MEMORY_MB.name())
                && Catalogue.DQL_TOTAL_MEMORY_MB.domain().accept(name, value) instanceof Value.Int(long mebibytes)
                && mebibytes > budgetMb) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    "Only the operator key can raise " + name + " above the " + budgetMb
                            + " MiB that the statements of all databases share");
        }
        return settings.set(name, value);
    }

    @Override
    public Setting reset(String name) {
        return settings.reset(name);
    }

    @Override
    public List<Setting> resetAll() {
        return settings.resetAll();
    }

    @Override
    public Setting show(String name) {
        return settings.show(name);
    }

    @Override
    public List<Setting> showAll() {
        return settings.showAll();
    }
}
