package io.ibid.transfer.client;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.Execution;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a statement that runs in this process. */
public record LocalResult(Execution execution) implements StatementResult {
    @Override
    public boolean isMutation() {
        return execution.kind().isMutation();
    }

    @Override
    public Value.@Nullable Struct next() {
        ResultRow row = execution.next();
        return row == null ? null : row.value();
    }

    @Override
    public List<Value> mutatedIds() {
        return execution.mutatedIds();
    }

    @Override
    public long commitId() {
        return execution.commitId();
    }

    @Override
    public List<String> warnings() {
        return execution.warnings().stream().map(Warning::description).toList();
    }

    @Override
    public long warningsTotal() {
        return execution.warningsTotal();
    }

    @Override
    public void close() {
        execution.close();
    }
}
