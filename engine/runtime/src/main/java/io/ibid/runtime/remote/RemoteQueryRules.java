package io.ibid.runtime.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.ResponseRows;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Decides whether and how a device with these parameters runs a remote query, and builds the response. */
record RemoteQueryRules(ParameterValues values) {
    private static final Logger LOG = Logs.of(RemoteQueryRules.class);

    /** Returns the response of a device that runs no remote queries, or null if it runs them. */
    public @Nullable RemoteResponse rejection() {
        return values.get(Catalogue.ENABLE_REMOTE_QUERY)
                ? null
                : new RemoteResponse.Failed(
                        ErrorCode.QUERY_UNSUPPORTED.text(),
                        "this device does not run remote queries: enable_remote_query is false there");
    }

    public ExecuteOptions options(RemoteRequest request, Grant requester, BooleanSupplier cancelled) {
        Caller caller = requester.isServer() || values.get(Catalogue.REMOTE_QUERY_TRUST_PEERS)
                ? Caller.SERVER
                : Caller.SMALL_PEER;
        return new ExecuteOptions(
                request.strict(),
                TimeUnit.SECONDS.toMillis(values.get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS)),
                cancelled,
                caller);
    }

    /** Reads the rows of the execution into a response. */
    public RemoteResponse response(Execution execution) {
        long bytesMax = values.get(Catalogue.REMOTE_QUERY_RESPONSE_SIZE_LIMIT_BYTES);
        ResponseRows.Writer rows = new ResponseRows.Writer();
        for (ResultRow row = execution.next(); row != null; row = execution.next()) {
            rows.add(row.value());
            if (rows.size() > bytesMax) {
                throw new IbidException(
                        ErrorCode.QUERY_EXECUTION,
                        "the response takes more than " + bytesMax
                                + " bytes (remote_query_response_size_limit_bytes); LIMIT its rows");
            }
        }
        return new RemoteResponse.Rows(rows.finish(summary(execution.warnings(), execution.warningsTotal())));
    }

    public static RemoteResponse failure(Throwable cause) {
        if (cause instanceof IbidException known) {
            return new RemoteResponse.Failed(known.code().text(), String.valueOf(known.getMessage()));
        }
        LOG.error("A remote query failed", cause);
        return new RemoteResponse.Failed(
                ErrorCode.QUERY_EXECUTION.text(), "the remote query failed on the device; see the device's log");
    }

    private static Value.Struct summary(List<Warning> warnings, long total) {
        List<Value> rows = new ArrayList<>();
        for (Warning warning : warnings) {
            @Nullable Value id = warning.id();
            rows.add(Value.Struct.builder()
                    .put("_id", id == null ? Value.MISSING : id)
                    .put("description", Value.of(warning.description()))
                    .build());
        }
        return Value.Struct.builder()
                .put("warnings", new Value.Array(rows))
                .put("totalWarningsCount", Value.of(total))
                .build();
    }
}
